/** Provides an injectable clock and exponential backoff. Start with {@code TimeSource}. */
@NullMarked
package io.rollcall.time;

import org.jspecify.annotations.NullMarked;
