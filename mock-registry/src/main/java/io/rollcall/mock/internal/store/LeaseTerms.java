package io.rollcall.mock.internal.store;

import io.rollcall.mock.instance.RegisteredInstance;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Defines how long an instance stays registered without a heartbeat. Eureka, Consul and Nacos clients choose their own
 * durations, which are stored in the instance's metadata. Other instances use the registry's TTL.
 *
 * @param ttl the lease duration, in nanoseconds
 * @param grace how long the instance stays listed as suspect after the lease expires, in nanoseconds
 */
public record LeaseTerms(long ttl, long grace) {
    /** The metadata key for the TTL in milliseconds. */
    public static final String TTL_KEY = "lease.ttlMillis";
    /** The metadata key for the grace period in milliseconds. The default is 0. */
    public static final String GRACE_KEY = "lease.graceMillis";
    /** A duration of 100 years, which represents no limit. */
    public static final Duration MAX_DURATION = Duration.ofDays(36_500);

    /** The terms for an instance that never expires. */
    static final LeaseTerms UNLIMITED = new LeaseTerms(MAX_DURATION.toNanos(), 0);

    private static final int MAX_DIGITS = 13;

    /** Returns the metadata entries for a TTL and a grace period, each capped at {@link #MAX_DURATION}. */
    public static Map<String, String> entries(Duration ttl, Duration grace) {
        Map.Entry<String, String> ttlEntry = Map.entry(TTL_KEY, formatMillis(ttl));
        return grace.isZero()
                ? Map.ofEntries(ttlEntry)
                : Map.ofEntries(ttlEntry, Map.entry(GRACE_KEY, formatMillis(grace)));
    }

    private static String formatMillis(Duration time) {
        return Long.toString((time.compareTo(MAX_DURATION) < 0 ? time : MAX_DURATION).toMillis());
    }

    /** Returns the TTL from the instance's metadata, or {@code defaultTtl} if the metadata has no TTL. */
    public static Duration ttl(RegisteredInstance instance, Duration defaultTtl) {
        return Duration.ofNanos(of(instance, new LeaseTerms(defaultTtl.toNanos(), 0)).ttl);
    }

    /** Returns the terms from the instance's metadata, or {@code defaultTerms} if the metadata has no TTL. */
    static LeaseTerms of(RegisteredInstance instance, LeaseTerms defaultTerms) {
        long ttl = parseMillisAsNanos(instance.metadata().get(TTL_KEY));
        return ttl == 0
                ? defaultTerms
                : new LeaseTerms(ttl, parseMillisAsNanos(instance.metadata().get(GRACE_KEY)));
    }

    /** Converts a millisecond string to nanoseconds. Returns 0 if the string is not a number. */
    private static long parseMillisAsNanos(@Nullable String millis) {
        if (millis == null || millis.isEmpty() || millis.length() > MAX_DIGITS || !isNumber(millis)) {
            return 0;
        }
        return TimeUnit.MILLISECONDS.toNanos(Math.min(Long.parseLong(millis), MAX_DURATION.toMillis()));
    }

    private static boolean isNumber(String text) {
        return text.chars().allMatch(c -> c >= '0' && c <= '9');
    }
}
