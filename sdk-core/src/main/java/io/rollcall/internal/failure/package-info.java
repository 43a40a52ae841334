/** Classifies the exceptions of HTTP clients. Start with {@link io.rollcall.internal.failure.ConnectionFailures}. */
@NullMarked
package io.rollcall.internal.failure;

import org.jspecify.annotations.NullMarked;
