package io.rollcall.eureka;

import io.rollcall.random.Randomness;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a client downloads the whole registry again. A <em>repair</em> replaces a delta that is unavailable or
 * has a different hash. A <em>refresh</em> is periodic, because the hash only counts the instances per status, so a
 * wrong copy can match it. This class is not thread-safe.
 */
final class DownloadSchedule {
    /** Peers behind one address often disagree about the hash. Eureka's own client then downloads at this interval. */
    private static final Duration MIN_REPAIR_INTERVAL = Duration.ofSeconds(30);

    private static final Duration MIN_REFRESH_INTERVAL = Duration.ofMinutes(50);
    private static final int REFRESH_JITTER_SECONDS = 20 * 60;
    /** If only the large response fails, deltas keep the copy current between the attempts. */
    private static final Duration REFRESH_RETRY_DELAY = Duration.ofMinutes(5);

    private final TimeSource clock;
    private final Randomness randomness;
    private @Nullable Timestamp lastRepair;
    private Timestamp lastAttempt;
    private Duration refreshDelay = Duration.ZERO;

    DownloadSchedule(TimeSource clock, Randomness randomness) {
        this.clock = clock;
        this.randomness = randomness;
        this.lastAttempt = Timestamp.now(clock);
    }

    boolean isRepairAllowed() {
        return lastRepair == null || lastRepair.hasElapsed(MIN_REPAIR_INTERVAL);
    }

    boolean isRefreshDue() {
        return lastAttempt.hasElapsed(refreshDelay);
    }

    void recordAttempt() {
        lastAttempt = Timestamp.now(clock);
        refreshDelay = REFRESH_RETRY_DELAY;
    }

    void recordDownload() {
        refreshDelay = MIN_REFRESH_INTERVAL.plusSeconds(randomness.nextInt(REFRESH_JITTER_SECONDS));
    }

    /** Records that a repair has completed. The interval starts now, so that slow downloads do not run back to back. */
    void recordRepair() {
        lastRepair = Timestamp.now(clock);
    }
}
