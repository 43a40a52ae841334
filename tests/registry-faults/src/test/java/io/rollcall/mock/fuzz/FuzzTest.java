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
 * Hostile requests on raw sockets: none is answered with a 5xx that says the registry failed, none hangs, nothing leaks
 * or is logged, and an honest client is served during all of it.
 *
 * <p>{@code -Drollcall.fuzz.seed=N} sends others (default: 1), {@code -Drollcall.fuzz.requests=N} another number of
 * them, and {@code -Drollcall.fuzz.only=N} only the one that a failure names.
 */
@Isolated("counts threads")
class FuzzTest {
    private static final long SEED = Long.getLong("rollcall.fuzz.seed", 1);
    private static final int ONLY = Integer.getInteger("rollcall.fuzz.only", -1);
    private static final int ROUND = 2_500;
    /** Classes are loaded, and threads started. */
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

    /** One registry and some of the conversations, and then nothing is left of them. */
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

    /** With bounds that are reached. */
    private static MockRegistryBuilder tight() {
        return SmallMemory.of(wide().maxInstances(8).maxSubscribers(1), 50_000, 100_000);
    }
}
