package io.rollcall;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.rollcall.event.CallAttemptEvent;
import io.rollcall.event.InstrumentationListener;
import io.rollcall.event.RollcallListener;
import io.rollcall.event.ServiceWatchedEvent;
import io.rollcall.internal.event.Listeners;
import io.rollcall.loadbalancer.event.PlanCompiledEvent;
import io.rollcall.metrics.RollcallMetrics;
import io.rollcall.model.Outcome;
import io.rollcall.model.ServiceInstance;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The cost of a listener on the call path. */
class CallPathGarbageTest {
    private static final int CALLS = 10_000;
    private static final ServiceInstance INSTANCE = ServiceInstance.named("user-service")
            .id("u-1")
            .version("1.4.0")
            .port(8080)
            .build();
    private static final CallAttemptEvent ATTEMPT =
            new CallAttemptEvent(INSTANCE, CallAttemptEvent.Kind.FIRST, Outcome.SUCCESS, Duration.ofMillis(3));

    private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private final Listeners listeners = new Listeners(List.of(RollcallMetrics.of(new SimpleMeterRegistry())));

    @Test
    void countingACallAllocatesNothing() {
        listeners.notifyInstrumentation(
                InstrumentationListener::onServiceWatched, new ServiceWatchedEvent("user-service"));
        listeners.onPlanCompiled(new PlanCompiledEvent("user-service", "random", 1, 1, null));
        recordCalls(CALLS);

        long initialBytes = threads.getCurrentThreadAllocatedBytes();
        recordCalls(CALLS);
        long allocatedBytes = threads.getCurrentThreadAllocatedBytes() - initialBytes;

        assertThat(allocatedBytes).as("bytes of %d calls", CALLS).isLessThan(CALLS);
    }

    private void recordCalls(int calls) {
        for (int i = 0; i < calls; i++) {
            listeners.onSelected(INSTANCE);
            listeners.onLaneMissed("user-service", true);
            listeners.onTransferred(INSTANCE, 100_000);
            listeners.onFinished(INSTANCE, Outcome.SUCCESS);
            listeners.notify(RollcallListener::onCallAttempt, ATTEMPT);
        }
    }
}
