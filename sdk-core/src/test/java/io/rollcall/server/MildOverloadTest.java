package io.rollcall.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.SimulatedServer.RequestCost;
import io.rollcall.testing.VirtualScheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.DoubleUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A mild overload and a dependency that slows down both raise the latency gradually. Only the overload needs a limit.
 */
class MildOverloadTest {
    private static final List<Double> LOADS = List.of(1.05, 1.1, 1.2, 1.3, 1.5, 2.0);
    private static final int SEEDS = 20;
    private static final double TIMEOUT_SECONDS = 5;

    /** Lists how many seeds may collapse at each of the {@link #LOADS}. */
    static Stream<Arguments> servers() {
        List<Integer> target = Collections.nCopies(LOADS.size(), 2);
        return Stream.of(
                Arguments.of(10, 100, target),
                Arguments.of(20, 100, target),
                Arguments.of(40, 100, target),
                Arguments.of(10, 500, target),
                Arguments.of(40, 500, target),
                // Smaller servers must do no worse than a limit that does not wait for a slowly growing queue.
                Arguments.of(10, 50, List.of(14, 15, 1, 0, 0, 0)),
                Arguments.of(5, 25, List.of(16, 12, 6, 1, 0, 0)),
                Arguments.of(3, 10, List.of(14, 16, 14, 8, 2, 0)));
    }

    @ParameterizedTest(name = "{0} connections, {1} requests a second")
    @MethodSource("servers")
    @Tag("slow")
    void rarelyCollapsesAtAnyLoad(int connections, int capacity, List<Integer> maxCollapses) {
        for (int i = 0; i < LOADS.size(); i++) {
            double load = LOADS.get(i);
            assertThat(IntStream.range(0, SEEDS).filter(seed -> collapses(connections, capacity, load, seed)))
                    .as("the seeds that collapse at load %s", load)
                    .hasSizeLessThanOrEqualTo(maxCollapses.get(i));
        }
    }

    @Test
    void keepsLatencyLowAndRejectsOnlyExcess() {
        SimulatedServer server = new SimulatedServer(10, 100, RequestCost.withJitter(0, 0.1));
        server.run(60, 0.55);
        SimulatedServer.Result overload = server.run(600, 1.05);

        assertThat(overload.p99()).isLessThan(1);
        assertThat(overload.goodput()).isGreaterThan(0.95);
    }

    /** Returns whether most requests take too long in the third minute of an overload. */
    private static boolean collapses(int connections, double capacity, double load, int seed) {
        SimulatedServer server =
                new SimulatedServer(connections, capacity, RequestCost.withJitter(0, connections / capacity), seed);
        server.run(60, 0.55);
        server.run(120, load);
        return server.run(60, load).slowShare(TIMEOUT_SECONDS) > 0.5;
    }

    static Stream<Arguments> slowdowns() {
        return Stream.of(
                slowdown("to 500 ms in a minute", time -> 0.45 * Math.min(1, time / 60)),
                slowdown("to 3 s in a minute", time -> 2.95 * Math.min(1, time / 60)),
                slowdown("to 3 s in four minutes", time -> 2.95 * time / 240),
                slowdown("in waves up to 450 ms", time -> 0.2 - 0.2 * Math.cos(time / 10)),
                slowdown("in waves of 10 s", time -> 0.2 - 0.2 * Math.cos(2 * Math.PI * time / 10)),
                slowdown("in waves of 20 s", time -> 0.2 - 0.2 * Math.cos(2 * Math.PI * time / 20)));
    }

    private static Arguments slowdown(String name, DoubleUnaryOperator extraSeconds) {
        return Arguments.of(name, extraSeconds);
    }

    @ParameterizedTest(name = "from 50 ms {0}")
    @MethodSource("slowdowns")
    @Tag("extended")
    void rejectsLittleIfDependencySlowsDownGradually(String name, DoubleUnaryOperator extraSeconds) {
        double rejectedShare = IntStream.range(0, 5)
                .mapToDouble(seed -> measureRejectedShare(extraSeconds, seed))
                .average()
                .orElseThrow();

        assertThat(rejectedShare).isLessThan(0.015);
    }

    private static double measureRejectedShare(DoubleUnaryOperator extraSeconds, int seed) {
        SimulatedServer server = new SimulatedServer(0, 200, RequestCost.withJitter(0.05, 0), seed);
        server.run(60, 1);
        server.setWorkload(random -> {
            double waitSeconds = 0.05 + extraSeconds.applyAsDouble(server.elapsedSeconds() - 60);
            return RequestCost.withJitter(waitSeconds, 0).apply(random);
        });
        return server.run(240, 1).rejectedShare();
    }

    /** A batch job with a fixed number of threads causes a queue that does not grow, so it needs no protection. */
    @Test
    void doesNotShedCallersWithFixedConcurrency() {
        VirtualScheduler clock = new VirtualScheduler();
        LoadShedder shedder = new LoadShedder(20, clock);
        Queue<LoadShedder.Admitted> queue = new ArrayDeque<>();
        for (int concurrency : new int[] {5, 100}) {
            for (int i = 0; i < 20_000; i++) {
                while (queue.size() < concurrency) {
                    Optional<LoadShedder.Admitted> admission = shedder.admit(header -> null);
                    assertThat(admission).isPresent();
                    queue.add(admission.orElseThrow());
                }
                clock.advance(Duration.ofMillis(10));
                queue.remove().end(200);
            }
        }
    }
}
