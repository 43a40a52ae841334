@NullMarked
package io.rollcall.grpc.internal;

import org.jspecify.annotations.NullMarked;
