package io.rollcall.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.rollcall.Rollcall;
import io.rollcall.event.InstrumentationListener;
import io.rollcall.event.ServiceRefreshedEvent;
import io.rollcall.event.ServiceWatchedEvent;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** The alert RollcallLookupFailing pages if the age is NaN. */
class SnapshotAgeTest {
    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();

    @Test
    void isKnownIfConcurrentLookupCompletesBeforeMetersExist() {
        AtomicReference<Rollcall> client = new AtomicReference<>();
        AtomicBoolean refreshed = new AtomicBoolean();
        InstrumentationListener slowListener = new InstrumentationListener() {
            @Override
            public void onServiceWatched(ServiceWatchedEvent event) {
                client.get().service(event.service());
                await().untilTrue(refreshed);
            }
        };
        InstrumentationListener lastListener = new InstrumentationListener() {
            @Override
            public void onServiceRefreshed(ServiceRefreshedEvent event) {
                refreshed.set(true);
            }
        };
        try (Rollcall rollcall = Rollcall.builder()
                .registry("static:users=127.0.0.1:1")
                .listener(slowListener)
                .listener(RollcallMetrics.of(meters))
                .listener(lastListener)
                .build()) {
            client.set(rollcall);

            rollcall.service("users");

            assertThat(meters.get("rollcall.discovery.snapshot.age").timeGauge().value())
                    .isNotNaN();
        }
    }
}
