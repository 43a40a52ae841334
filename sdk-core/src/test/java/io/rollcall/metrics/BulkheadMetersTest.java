package io.rollcall.metrics;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.rollcall.DiscoveredService;
import io.rollcall.Rollcall;
import io.rollcall.call.CallRequest;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BulkheadMetersTest {

    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();

    @Test
    void countsRunningAndQueuedCalls() {
        try (Rollcall rollcall = Rollcall.builder()
                .registry("static:users=127.0.0.1:1")
                .listener(RollcallMetrics.of(meters))
                .build()) {
            DiscoveredService users = rollcall.service("users");
            users.setPolicy(ServicePolicy.builder()
                    .bulkhead(b -> b.maxConcurrentCalls(2))
                    .build());
            users.awaitInstances(1, AWAIT_TIMEOUT);
            CompletableFuture<String> reply = new CompletableFuture<>();

            var calls = Stream.generate(() -> users.callAsync(CallRequest.idempotent("GET"), attempt -> reply))
                    .limit(5)
                    .toList();

            assertThat(calls("running")).isEqualTo(2);
            assertThat(calls("queued")).isEqualTo(3);
            reply.complete("done");
            assertThat(calls).allSatisfy(call -> assertThat(call).succeedsWithin(AWAIT_TIMEOUT));
            await().until(() -> calls("running") + calls("queued") == 0);
        }
    }

    private double calls(String state) {
        return meters.get("rollcall.client.bulkhead.calls")
                .tags("service", "users", "state", state)
                .gauge()
                .value();
    }
}
