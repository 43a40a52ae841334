@NullMarked
package io.rollcall.grpc.spring;

import org.jspecify.annotations.NullMarked;
