/**
 * Events for registration, discovery and calls. Each type of event is an immutable record. Implement
 * {@link io.rollcall.event.RollcallListener} to receive them.
 */
@NullMarked
package io.rollcall.event;

import org.jspecify.annotations.NullMarked;
