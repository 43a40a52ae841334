package io.rollcall.internal.health;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.rollcall.health.HealthCheck;
import io.rollcall.loadbalancer.internal.concurrent.Tasks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the health checks of a process or a registration. The combined result is UP only if all checks are up.
 *
 * <p><b>Concurrency.</b> This class is thread-safe. The combined result is computed and stored under this object's
 * monitor, so an older result never overwrites a newer result. Readers use a volatile field. The change callback
 * receives no value, and calls {@link #health()} to get the latest result.
 */
public final class HealthMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HealthCheck.class);

    private final String owner;

    @GuardedBy("this")
    private final List<PeriodicCheck> checks = new ArrayList<>();

    @GuardedBy("this")
    private final List<Future<?>> timers = new ArrayList<>();

    private final HealthConfig config;
    private final ScheduledExecutorService scheduler;
    private final Executor logWriter;

    @GuardedBy("this")
    private boolean closed;

    private volatile Health health;
    private volatile Runnable onChange = () -> {};

    /**
     * Creates a monitor without starting the checks.
     *
     * @param owner the name of the process or registration, for log messages
     * @param checks the checks by name
     * @param scheduler triggers runs and timeouts, and is never blocked
     * @param executor runs the checks, which may block
     */
    public HealthMonitor(
            String owner,
            Map<String, HealthCheck> checks,
            HealthConfig config,
            ScheduledExecutorService scheduler,
            Executor executor,
            Executor logWriter) {
        this.owner = owner;
        this.config = config;
        this.scheduler = scheduler;
        this.logWriter = logWriter;
        checks.forEach((name, check) ->
                this.checks.add(new PeriodicCheck(name, check, config, scheduler, executor, this::updateHealth)));
        this.health = combinedHealth();
    }

    /**
     * Starts the checks immediately, unless this monitor is closed. {@code onChange} runs on the thread that changes
     * the combined status.
     */
    public synchronized void start(Runnable onChange) {
        if (closed) {
            return;
        }
        this.onChange = onChange;
        for (PeriodicCheck check : checks) {
            timers.add(Tasks.repeat(
                    scheduler, Duration.ZERO, config.interval(), check::runIfIdle, check::logStartFailure));
        }
    }

    /** Returns the combined result of all checks. */
    public Health health() {
        return health;
    }

    private void updateHealth() {
        Health before;
        Health after;
        synchronized (this) {
            if (closed) {
                return;
            }
            before = health;
            after = combinedHealth();
            health = after;
        }
        if (before.status() != after.status()) {
            notifyChanged(before, after);
        }
    }

    private void notifyChanged(Health before, Health after) {
        if (after.isUp()) {
            logWriter.execute(() -> LOG.info("Health checks of {}: {} → UP", owner, before.status()));
        } else {
            logWriter.execute(() -> LOG.warn(
                    "Health checks of {}: {} → {} ({})", owner, before.status(), after.status(), after.reason()));
        }
        onChange.run();
    }

    @GuardedBy("this")
    private Health combinedHealth() {
        Health result = Health.UNCHECKED;
        for (PeriodicCheck check : checks) {
            result = result.and(check.health());
        }
        return result;
    }

    /** Stops scheduling checks, and interrupts the checks that are running. */
    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        onChange = () -> {};
        timers.forEach(timer -> timer.cancel(false));
        checks.forEach(PeriodicCheck::close);
    }
}
