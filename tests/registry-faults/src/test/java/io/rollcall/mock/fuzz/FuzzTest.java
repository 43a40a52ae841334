package io.rollcall.mock.fuzz;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.MockRegistryBuilder;
import io.rollcall.mock.SmallMemory;
import io.rollcall.mock.internal.http.Noise;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Sends malicious requests on raw sockets. Checks that no request hangs or causes an internal server error, and that
 * nothing leaks or is logged. A well-behaved client must be served throughout.
 *
 * <p>{@code -Drollcall.fuzz.seed=N} sets the seed (default: 1). {@code -Drollcall.fuzz.requests=N} sets the number of
 * requests. {@code -Drollcall.fuzz.only=N} replays only the request that a failure names.
 */
@Isolated("counts threads")
class FuzzTest {
    private static final long SEED = Long.getLong("rollcall.fuzz.seed", 1);
    private static final int ONLY = Integer.getInteger("rollcall.fuzz.only", -1);
    private static final int ROUND = 2_500;
    /** The warm-up loads classes and starts threads. */
    private static final int WARM_UP = 200;

    private static final Duration SETTLED = Duration.ofSeconds(60);

    @Test
    void survivesThousandsOfMalformedRequests() throws Exception {
        send(Integer.getInteger("rollcall.fuzz.requests", 5_000));
    }

    @Test
    @Tag("slow")
    void survivesHundredThousandMalformedRequests() throws Exception {
        send(Integer.getInteger("rollcall.fuzz.requests", 100_000));
    }

    private static void send(int requests) throws Exception {
        try (FuzzRun run = new FuzzRun()) {
            for (int from = 0; from < requests; from += ROUND) {
                boolean isTight = from / ROUND % 2 == 1;
                int to = Math.min(requests, from + ROUND);
                if (ONLY < 0) {
                    round(run, isTight, from, to);
                } else if (ONLY >= from && ONLY < to) {
                    round(run, isTight, ONLY, ONLY + 1);
                }
            }
            System.out.printf("fuzz: seed %d, %,d requests: %s%n", SEED, requests, run);
        }
    }

    /** Runs a range of conversations against a new registry, then checks that they left nothing behind. */
    private static void round(FuzzRun run, boolean isTight, int from, int to) throws Exception {
        try (MockRegistry registry = (isTight ? tight() : wide()).start();
                Noise noise = Noise.listen()) {
            HonestClient honest = new HonestClient(registry);
            honest.register();
            int warm = Math.min(to, from + WARM_UP);
            run.converse(registry.port(), SEED, from, warm, honest);
            settle(noise, run);
            ProcessCounts before = ProcessCounts.now();

            run.converse(registry.port(), SEED, warm, to, honest);

            settle(noise, run);
            await().atMost(SETTLED)
                    .untilAsserted(() ->
                            assertThat(ProcessCounts.now()).matches(now -> now.isAtMost(before), "at most " + before));
            honest.renew();
            honest.findsItself();
            honest.readsEveryList();
            assertThat(noise.heard()).isEmpty();
        }
    }

    private static void settle(Noise noise, FuzzRun run) {
        assertThat(run.faults()).isEmpty();
        assertThat(noise.heard()).isEmpty();
    }

    private static MockRegistryBuilder wide() {
        return MockRegistry.builder().requestTimeout(Duration.ofMillis(200)).ttl(Duration.ofHours(1));
    }

    /** Returns a builder with limits low enough for the run to reach. */
    private static MockRegistryBuilder tight() {
        return SmallMemory.of(wide().maxInstances(8).maxSubscribers(1), 50_000, 100_000);
    }
}
