package io.rollcall.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.DiscoveredService;
import io.rollcall.Rollcall;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NamedRequestsTest {

    @ParameterizedTest
    @CsvSource({"GET report, GET cart", "GET report:%d, GET cart:%d"})
    void suppressesRetriesOnlyOfCommandThatFailsEverywhere(String broken, String healthy) throws IOException {
        try (Rollcall rollcall = Rollcall.builder()
                .registry("static:shop=127.0.0.1:1,127.0.0.1:2,127.0.0.1:3")
                .lookupTimeout(Duration.ofMinutes(1))
                .service(
                        "shop",
                        policy -> policy.retry(retry -> retry.attempts(2).budget(1)))
                .build()) {
            DiscoveredService shop = rollcall.service("shop");
            for (int i = 0; i < 20; i++) {
                attempts(shop, broken.formatted(i), 429);
                attempts(shop, healthy.formatted(i), 200);
            }

            assertThat(attempts(shop, broken.formatted(99), 429)).isEqualTo(1);
            assertThat(attempts(shop, healthy.formatted(99), 429)).isEqualTo(2);
        }
    }

    private static int attempts(DiscoveredService service, String name, int status) throws IOException {
        AtomicInteger attempts = new AtomicInteger();
        return service.call(CallRequest.idempotent(name), attempt -> {
            attempt.responded(status);
            return attempts.incrementAndGet();
        });
    }
}
