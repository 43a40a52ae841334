package io.rollcall.internal.okhttp;

import io.rollcall.internal.SdkRuntime;
import io.rollcall.internal.call.shared.CallConfig;
import io.rollcall.internal.okhttp.request.ServiceNames;
import io.rollcall.random.Randomness;
import io.rollcall.testing.VirtualScheduler;
import io.rollcall.time.TimeSource;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;

/** The runtimes and the configuration for tests of balanced calls. */
public final class CallRuntime {
    private static final ThreadFactory DAEMONS = task -> {
        Thread thread = new Thread(task, "test-http");
        thread.setDaemon(true);
        return thread;
    };
    private static final ScheduledExecutorService SCHEDULER = Executors.newSingleThreadScheduledExecutor(DAEMONS);

    private CallRuntime() {}

    /** Returns a runtime that uses the system clock. */
    public static SdkRuntime real() {
        return new SdkRuntime(TimeSource.system(), Randomness.seeded(7), SCHEDULER, Runnable::run, Runnable::run);
    }

    /**
     * Returns a runtime whose timeouts, hedges and delays fire when {@code time} advances. Network I/O runs in real
     * time.
     */
    public static SdkRuntime virtual(VirtualScheduler time) {
        return new SdkRuntime(time, Randomness.seeded(7), time, Runnable::run, Runnable::run);
    }

    /** Returns the names of a client that knows only the given services, and has no registry. */
    public static ServiceNames names(String... declaredServices) {
        return new ServiceNames(List.of(declaredServices), List.of(), List::of, List::of);
    }

    /**
     * Returns a configuration without a listener or circuit breakers. The host monitor is disabled, because the
     * system's table of connections does not follow virtual time.
     */
    public static CallConfig config() {
        return CallConfig.defaults(DAEMONS).withTcpTable(null);
    }
}
