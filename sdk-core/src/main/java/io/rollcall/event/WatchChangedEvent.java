package io.rollcall.event;

/**
 * Signals that the watch, which receives pushed changes from the registry, has connected or disconnected.
 *
 * @param connected true if the registry now pushes changes, or false if Rollcall polls the registry instead
 * @since 0.1
 */
public record WatchChangedEvent(boolean connected) {}
