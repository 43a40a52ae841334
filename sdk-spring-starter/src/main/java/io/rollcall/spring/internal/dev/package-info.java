/** Runs an in-process registry for development. Start with {@code DevRegistry}. */
@NullMarked
package io.rollcall.spring.internal.dev;

import org.jspecify.annotations.NullMarked;
