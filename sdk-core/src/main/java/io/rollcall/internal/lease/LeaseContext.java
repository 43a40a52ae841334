package io.rollcall.internal.lease;

import io.rollcall.internal.SdkRuntime;
import io.rollcall.internal.address.HostAddress;
import io.rollcall.internal.event.Listeners;
import io.rollcall.loadbalancer.internal.concurrent.Tasks;
import io.rollcall.loadbalancer.internal.text.NextStep;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.time.TimeSource;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The dependencies that all lease loops of a registrar share. This class is thread-safe.
 *
 * @param backend the client of the registry
 * @param timing computes when requests are due
 * @param ownAddress supplies the host for instances that have none
 * @param listeners receive the events of all registrations
 */
record LeaseContext(
        RegistryBackend backend,
        SdkRuntime runtime,
        LeaseTiming timing,
        RegistrationConfig config,
        HostAddress ownAddress,
        Listeners listeners) {
    private static final Logger LOG = LoggerFactory.getLogger(LeaseContext.class);
    static final Consumer<Throwable> LOG_FAILURE =
            e -> LOG.error("A registration task failed and will run again. Next: {}.", NextStep.forFailure(e), e);

    TimeSource time() {
        return runtime.time();
    }

    /** Schedules {@code task} to run after {@code delayNanos}. Returns null if the scheduler has been shut down. */
    @Nullable
    ScheduledFuture<?> schedule(long delayNanos, Runnable task) {
        try {
            return runtime.scheduler()
                    .schedule(() -> Tasks.runSafely(task, LOG_FAILURE), Math.max(0, delayNanos), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            LOG.warn(
                    "The scheduler was shut down before the registrations on it were closed. Next: close Rollcall first.");
            return null;
        }
    }
}
