/** Cancels calls of the asynchronous clients. Start reading at {@code CancellationTest}. */
@NullMarked
package io.rollcall.spring.cancellation;

import org.jspecify.annotations.NullMarked;
