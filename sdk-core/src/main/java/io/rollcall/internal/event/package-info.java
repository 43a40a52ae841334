/** Dispatches events to the application's listeners and to the log. Start with {@code Listeners}. */
@NullMarked
package io.rollcall.internal.event;

import org.jspecify.annotations.NullMarked;
