/**
 * Base classes for polling and streaming watches. Start with {@code WatchEvents}, which both kinds use to notify the
 * listener.
 */
@NullMarked
package io.rollcall.registry.internal.watch;

import org.jspecify.annotations.NullMarked;
