package io.rollcall;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.rollcall.event.CallAttemptEvent;
import io.rollcall.event.CallAttemptEvent.Kind;
import io.rollcall.event.RollcallListener;
import io.rollcall.mock.MockRegistry;
import io.rollcall.model.Outcome;
import io.rollcall.testing.HttpInstance;
import io.rollcall.testing.LongTimeouts;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import okhttp3.Request;
import org.junit.jupiter.api.Test;

/** The events of calls of {@link Rollcall#httpClient()}. */
class CallAttemptEventsTest {

    @Test
    void publishesEventForEachAttempt() throws IOException {
        List<CallAttemptEvent> events = new CopyOnWriteArrayList<>();
        try (MockRegistry registry = MockRegistry.start();
                HttpInstance server = HttpInstance.start("user-service", "u-1");
                Rollcall rollcall = LongTimeouts.builder(registry.uri())
                        .circuitBreaker(CircuitBreakerConfig.ofDefaults())
                        .listener(new RollcallListener() {
                            @Override
                            public void onCallAttempt(CallAttemptEvent attempt) {
                                events.add(attempt);
                            }
                        })
                        .build()) {
            rollcall.register(server.instance().build()).awaitUp(AWAIT_TIMEOUT);
            rollcall.service("user-service").awaitInstances(1, AWAIT_TIMEOUT);

            rollcall.httpClient()
                    .newCall(new Request.Builder().url("http://user-service/").build())
                    .execute()
                    .close();
        }

        assertThat(events).singleElement().satisfies(attempt -> {
            assertThat(attempt.instance().id()).isEqualTo("u-1");
            assertThat(attempt.kind()).isEqualTo(Kind.FIRST);
            assertThat(attempt.outcome()).isEqualTo(Outcome.SUCCESS);
            assertThat(attempt.duration()).isPositive();
        });
    }
}
