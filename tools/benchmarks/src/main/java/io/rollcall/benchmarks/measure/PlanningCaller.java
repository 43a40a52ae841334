package io.rollcall.benchmarks.measure;

import io.rollcall.Rollcall;
import io.rollcall.event.InstrumentationListener;
import io.rollcall.loadbalancer.event.PlanCompiledEvent;
import io.rollcall.mock.MockRegistry;
import io.rollcall.time.TimeSource;
import java.time.Duration;

/** A caller that uses the SDK. A registry change counts as delivered when the load balancer has applied the change. */
final class PlanningCaller extends Caller implements InstrumentationListener {
    private static final Duration DISCOVERY_TIMEOUT = Duration.ofSeconds(30);

    private final Rollcall rollcall;

    PlanningCaller(MockRegistry registry, Changes changes, TimeSource time) {
        super(changes, time);
        this.rollcall = Rollcall.builder()
                .registry(registry.uri().toString())
                .listener(this)
                .build();
        rollcall.service(Changes.SERVICE).awaitInstances(Changes.INSTANCES, DISCOVERY_TIMEOUT);
    }

    @Override
    public void onPlanCompiled(PlanCompiledEvent event) {
        if (event.revision() > latestRevision()) {
            onDelivery(event.revision());
        }
    }

    @Override
    public void close() {
        rollcall.close();
    }
}
