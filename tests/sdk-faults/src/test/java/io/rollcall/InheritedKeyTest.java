package io.rollcall;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.testing.LongTimeouts;
import io.rollcall.testing.process.StandardError;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("reads standard error")
class InheritedKeyTest {
    @Test
    void warnsOncePerKeyThatRequestsLack() {
        List<String> services =
                IntStream.range(0, 30).mapToObj(i -> "service-" + i).toList();
        String registry = "static:" + String.join("=127.0.0.1:1;", services) + "=127.0.0.1:1;carts=127.0.0.1:1";
        try (StandardError log = StandardError.capture();
                Rollcall rollcall = LongTimeouts.builder()
                        .registry(registry)
                        .defaultPolicy(policy -> policy.strategy("rendezvous").hashKey("user-id"))
                        .service("carts", policy -> policy.hashKey("cart-id"))
                        .build()) {
            services.forEach(service -> sendKeylessRequests(rollcall, service));
            sendKeylessRequests(rollcall, "carts");

            // One thread writes the lines in order.
            await().until(() -> log.text().contains("carts: no request so far had cart-id"));
            assertThat(log.text()).containsOnlyOnce("user-id");
        }
    }

    private static void sendKeylessRequests(Rollcall rollcall, String name) {
        DiscoveredService service = rollcall.service(name);
        for (int i = 0; i < 100; i++) {
            service.choose();
        }
        InternalRollcall.balancer(service).tick();
    }
}
