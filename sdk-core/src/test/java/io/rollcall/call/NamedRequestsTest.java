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
    void suppressesRetriesOnlyOfCommandThatFailsEverywhere(String brokenCommand, String healthyCommand)
            throws IOException {
        try (Rollcall rollcall = Rollcall.builder()
                .registry("static:shop=127.0.0.1:1,127.0.0.1:2,127.0.0.1:3")
                .lookupTimeout(Duration.ofMinutes(1))
                .service(
                        "shop",
                        policy -> policy.retry(retry -> retry.attempts(2).budget(1)))
                .build()) {
            DiscoveredService shop = rollcall.service("shop");
            for (int i = 0; i < 20; i++) {
                countAttempts(shop, brokenCommand.formatted(i), 429);
                countAttempts(shop, healthyCommand.formatted(i), 200);
            }

            assertThat(countAttempts(shop, brokenCommand.formatted(99), 429)).isEqualTo(1);
            assertThat(countAttempts(shop, healthyCommand.formatted(99), 429)).isEqualTo(2);
        }
    }

    private static int countAttempts(DiscoveredService service, String name, int status) throws IOException {
        AtomicInteger attempts = new AtomicInteger();
        return service.call(CallRequest.idempotent(name), attempt -> {
            attempt.responded(status);
            return attempts.incrementAndGet();
        });
    }
}
