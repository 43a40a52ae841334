@NullMarked
package io.rollcall.grpc;

import org.jspecify.annotations.NullMarked;
