package io.rollcall.mock.internal.store;

/**
 * A snapshot of an instance's lease.
 *
 * @param id the instance ID
 * @param silentMillis the time since the last registration or heartbeat
 * @param leftMillis the remaining time of the lease, which is never negative
 * @param restored whether the lease was restored after a restart, and has not been renewed since
 */
public record LeaseInfo(String id, long silentMillis, long leftMillis, boolean restored) {}
