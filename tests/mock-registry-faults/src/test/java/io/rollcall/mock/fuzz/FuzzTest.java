package io.rollcall.mock.fuzz;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.MockRegistryBuilder;
import io.rollcall.mock.SmallMemory;
import io.rollcall.mock.internal.http.LogCapture;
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
    private static final int SELECTED_CONVERSATION = Integer.getInteger("rollcall.fuzz.only", -1);
    private static final int ROUND_SIZE = 2_500;
    /** The warm-up loads classes and starts threads. */
    private static final int WARM_UP_SIZE = 200;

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
            for (int from = 0; from < requests; from += ROUND_SIZE) {
                boolean hasLowLimits = from / ROUND_SIZE % 2 == 1;
                int to = Math.min(requests, from + ROUND_SIZE);
                if (SELECTED_CONVERSATION < 0) {
                    runRound(run, hasLowLimits, from, to);
                } else if (SELECTED_CONVERSATION >= from && SELECTED_CONVERSATION < to) {
                    runRound(run, hasLowLimits, SELECTED_CONVERSATION, SELECTED_CONVERSATION + 1);
                }
            }
            System.out.printf("fuzz: seed %d, %,d requests: %s%n", SEED, requests, run);
        }
    }

    /** Runs a range of conversations against a new registry, then checks that they left nothing behind. */
    private static void runRound(FuzzRun run, boolean hasLowLimits, int from, int to) throws Exception {
        try (MockRegistry registry = (hasLowLimits ? withLowLimits() : withDefaultLimits()).start();
                LogCapture logs = LogCapture.start()) {
            HonestClient honestClient = new HonestClient(registry);
            honestClient.register();
            int warmUpEnd = Math.min(to, from + WARM_UP_SIZE);
            run.converse(registry.port(), SEED, from, warmUpEnd, honestClient);
            assertNoFaults(logs, run);
            ProcessCounts baseline = ProcessCounts.now();

            run.converse(registry.port(), SEED, warmUpEnd, to, honestClient);

            assertNoFaults(logs, run);
            await().untilAsserted(() -> assertThat(ProcessCounts.now())
                    .matches(counts -> counts.isAtMost(baseline), "at most " + baseline));
            honestClient.renew();
            honestClient.assertListed();
            honestClient.assertListsReadable();
            assertThat(logs.messages()).isEmpty();
        }
    }

    private static void assertNoFaults(LogCapture logs, FuzzRun run) {
        assertThat(run.faults()).isEmpty();
        assertThat(logs.messages()).isEmpty();
    }

    private static MockRegistryBuilder withDefaultLimits() {
        return MockRegistry.builder().requestTimeout(Duration.ofMillis(200)).ttl(Duration.ofHours(1));
    }

    /** Returns a builder with limits low enough for the run to reach. */
    private static MockRegistryBuilder withLowLimits() {
        return SmallMemory.of(withDefaultLimits().maxInstances(8).maxSubscribers(1), 50_000, 100_000);
    }
}
