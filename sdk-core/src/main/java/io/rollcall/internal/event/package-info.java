/** Dispatches events to the application's listeners. {@code Listeners} is the only class. */
@NullMarked
package io.rollcall.internal.event;

import org.jspecify.annotations.NullMarked;
