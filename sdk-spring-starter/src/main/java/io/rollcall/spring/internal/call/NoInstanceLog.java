package io.rollcall.spring.internal.call;

import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Logs why a request got no instance, once per service and interval. Any visitor of a gateway can cause such a request,
 * for example by naming an unknown tenant. This class is thread-safe.
 */
public final class NoInstanceLog {
    private static final Duration INTERVAL = Duration.ofSeconds(10);

    private final Logger log;
    private final TimeSource time;
    private final Set<String> loggedServices = new HashSet<>();
    private long intervalStartNanos;

    public NoInstanceLog(Logger log, TimeSource time) {
        this.log = log;
        this.time = time;
    }

    /** Logs {@code reason}, unless the current interval already has a warning about {@code service}. */
    public void warn(String service, @Nullable String reason) {
        if (claimWarning(service)) {
            log.warn("No instance of {} was chosen (logged once in {} s): {}", service, INTERVAL.toSeconds(), reason);
        }
    }

    private synchronized boolean claimWarning(String service) {
        long now = time.nanoTime();
        if (loggedServices.isEmpty() || now - intervalStartNanos >= INTERVAL.toNanos()) {
            loggedServices.clear();
            intervalStartNanos = now;
        }
        return loggedServices.add(service);
    }
}
