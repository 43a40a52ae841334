package io.rollcall.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.testing.VirtualScheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The server has 50 workers, and needs 200 ms per request, so it can start one request every 4 ms. */
class IdleStartTest {
    private final VirtualScheduler clock = new VirtualScheduler();
    private final LoadShedder shedder = new LoadShedder(20, clock);
    private final Deque<Request> requests = new ArrayDeque<>();
    private long millis;

    private record Request(LoadShedder.Admitted permit, long endMillis) {}

    @ParameterizedTest
    @ValueSource(ints = {0, 10, 600})
    void shedsOverloadAfterWaitingForFirstTraffic(int idleSeconds) {
        clock.advance(Duration.ofSeconds(idleSeconds));

        sendRequests(6, Duration.ofSeconds(10));
        assertThat(shedder.rejected(Priority.NORMAL)).isZero();

        sendRequests(3, Duration.ofSeconds(30));
        assertThat(requests.getLast().endMillis() - millis).isLessThan(2_000);
    }

    private void sendRequests(int intervalMillis, Duration duration) {
        for (long end = millis + duration.toMillis(); millis < end; millis += intervalMillis) {
            while (!requests.isEmpty() && requests.getFirst().endMillis() <= millis) {
                requests.removeFirst().permit().end(200);
            }
            long endMillis = Math.max(
                    millis + 200, requests.isEmpty() ? 0 : requests.getLast().endMillis() + 4);
            shedder.admit(_ -> null).ifPresent(permit -> requests.add(new Request(permit, endMillis)));
            clock.advance(Duration.ofMillis(intervalMillis));
        }
    }
}
