package io.rollcall.event;

/**
 * Signals that the watch has connected or disconnected. The watch is the connection over which the registry pushes
 * changes.
 *
 * @param connected true if the registry now pushes changes, or false if Rollcall polls the registry instead
 * @since 0.1
 */
public record WatchChangedEvent(boolean connected) {}
