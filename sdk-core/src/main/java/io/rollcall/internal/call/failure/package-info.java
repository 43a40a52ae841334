/**
 * Classifies the exceptions of HTTP clients. Start with {@link io.rollcall.internal.call.failure.ConnectionFailures}.
 */
@NullMarked
package io.rollcall.internal.call.failure;

import org.jspecify.annotations.NullMarked;
