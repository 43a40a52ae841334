package io.rollcall.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.http.RollcallHeaders;
import io.rollcall.server.SimulatedServer.RequestCost;
import io.rollcall.server.SimulatedServer.Result;
import io.rollcall.time.TimeSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class LoadShedderTest {
    private static final Function<Random, RequestCost> FAST_REQUESTS = RequestCost.withJitter(0, 0.005);
    private static final Function<Random, RequestCost> POOL_REQUESTS = random -> random.nextBoolean()
            ? new RequestCost(0.001, 0)
            : RequestCost.withJitter(0, 0.05).apply(random);

    static Stream<Arguments> mixes() {
        return Stream.of(
                mix("one in six takes 2 s", 300, random -> new RequestCost(random.nextInt(6) == 0 ? 2 : 0.015, 0)),
                mix(
                        "heavy tail",
                        400,
                        random -> new RequestCost(Math.min(60, 0.01 * Math.pow(random.nextDouble(), -0.8)), 0)),
                mix("a third are long polls", 15, random -> new RequestCost(random.nextInt(3) == 0 ? 25 : 0.004, 0)),
                mix("all wait", 150, RequestCost.withJitter(3, 0)));
    }

    private static Arguments mix(String name, double perSecond, Function<Random, RequestCost> requests) {
        return Arguments.of(name, perSecond, requests);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("mixes")
    @Tag("extended")
    void doesNotShedSlowRequests(String name, double perSecond, Function<Random, RequestCost> requests) {
        SimulatedServer server = new SimulatedServer(0, perSecond, requests);

        assertThat(server.run(180, 1).rejectedShare()).isLessThan(0.01);
    }

    @Test
    void requestsThatNeverEndDisturbNoOthers() {
        LoadShedder shedder = new LoadShedder();
        for (int i = 0; i < 1_000; i++) {
            shedder.admit(header -> null);
            assertThat(shedder.admit(header -> null)).hasValueSatisfying(admission -> admission.end(200));
        }
    }

    @Test
    void doesNotShedBurstAfterIdlePeriod() {
        SimulatedServer server = new SimulatedServer(0, 800, RequestCost.withJitter(0.2, 0));
        server.run(3_600, 0.001);

        assertThat(server.run(20, 1).rejectedShare()).isLessThan(0.01);
    }

    @Test
    void doesNotShedIfDependencyBecomesSlow() {
        SimulatedServer server = new SimulatedServer(0, 300, RequestCost.withJitter(0.02, 0));
        server.run(60, 1);
        server.setWorkload(RequestCost.withJitter(0.8, 0));

        assertThat(server.run(120, 1).rejectedShare()).isLessThan(0.01);
    }

    /**
     * Fault: At twice a server's capacity, requests queue until their callers time out, so almost all work is wasted.
     * At 110%, as after one of two instances dies, a limiter takes the slowly growing queue for the normal latency. A
     * limiter that relies on latency rejects almost all requests as soon as some requests are slow
     * (go-concurrency-limits#117, envoy#8337).
     */
    @ParameterizedTest
    @ValueSource(doubles = {0, 0.02, 0.2})
    void keepsThroughputAndLatencyAtDoubleLoad(double wait) {
        SimulatedServer server = new SimulatedServer(2, 400, RequestCost.withJitter(wait, 0.005));
        server.run(60, 0.8);
        Result baseline = server.run(30, 0.8);

        server.run(10, 2);
        Result overload = server.run(30, 2);

        assertThat(baseline.rejectedShare()).isZero();
        assertThat(overload.goodput()).isGreaterThan(0.95);
        assertThat(overload.p99()).isLessThan(2 * baseline.p99());
    }

    @Test
    void slowRequestsDoNotHideAnOverload() {
        SimulatedServer server = new SimulatedServer(
                2,
                400,
                random -> new RequestCost(
                        random.nextInt(10) == 0 ? 1 : 0,
                        FAST_REQUESTS.apply(random).work()));
        server.run(60, 0.8);
        server.run(40, 2);
        Result overload = server.run(60, 2);

        assertThat(overload.goodput()).isGreaterThan(0.85);
        assertThat(overload.workerP99()).isLessThan(0.1);
    }

    @Test
    void adaptsToPoolThatHalfOfRequestsUse() {
        SimulatedServer server = new SimulatedServer(10, 200, POOL_REQUESTS);
        server.run(60, 1.6);
        Result baseline = server.run(60, 1.6);
        server.run(40, 4);
        Result overload = server.run(60, 4);

        assertThat(overload.goodput()).isGreaterThan(0.95);
        assertThat(overload.workerP99()).isLessThan(2 * baseline.workerP99());
    }

    @ParameterizedTest
    @ValueSource(doubles = {0.005, 0.04, 0.2})
    @Tag("extended")
    void keepsLimitLowDuringLongOverload(double work) {
        SimulatedServer server = new SimulatedServer(2, 2 / work, RequestCost.withJitter(0, work));
        server.run(60, 0.8);
        server.run(3_600, 2);

        assertThat(server.shedder.limit()).isBetween(3, 10);
        assertThat(server.run(60, 2).p99()).isLessThan(8 * work);
    }

    @Test
    void stopsSheddingAfterOverload() {
        SimulatedServer server = new SimulatedServer(2, 400, FAST_REQUESTS);
        server.run(60, 0.8);
        server.run(30, 2);
        server.run(10, 0.7);
        assertThat(server.run(60, 0.7).rejectedShare()).isLessThan(0.01);

        server.run(30, 2);
        server.setWorkload(RequestCost.withJitter(1, 0));
        server.run(20, 0.7);
        assertThat(server.run(60, 0.7).rejectedShare())
                .as("requests that only wait")
                .isLessThan(0.01);
    }

    @Test
    void shedsLowestPriorityFirst() {
        SimulatedServer server = new SimulatedServer(2, 400, FAST_REQUESTS);
        Map<Priority, Double> demand =
                Map.of(Priority.CRITICAL, 0.2, Priority.HIGH, 0.2, Priority.NORMAL, 0.8, Priority.LOW, 0.8);
        server.run(30, demand);
        Result result = server.run(60, demand);

        assertThat(result.admittedShare(Priority.CRITICAL)).isGreaterThan(0.97);
        assertThat(result.admittedShare(Priority.HIGH)).isBetween(0.85, result.admittedShare(Priority.CRITICAL));
        assertThat(result.admittedShare(Priority.NORMAL)).isBetween(0.4, result.admittedShare(Priority.HIGH));
        assertThat(result.admittedShare(Priority.LOW)).isLessThan(0.4);
        assertThat(result.goodput()).isGreaterThan(0.95);
    }

    @Test
    void reportsUtilizationAfterFirstOverload() {
        SimulatedServer server = new SimulatedServer(2, 400, FAST_REQUESTS);
        assertThat(server.shedder.report()).isNull();
        server.run(30, 0.8);
        assertThat(server.shedder.report())
                .as("before the first overload")
                .matches("TEXT rps_fractional=3\\d\\d\\.\\d+, eps=0\\.0");

        server.run(30, 2);
        server.run(10, 0.5);
        server.shedder.report();
        server.run(10, 0.5);

        assertThat(server.shedder.report())
                .matches("TEXT rps_fractional=[12]\\d\\d\\.\\d+, application_utilization=0\\.\\d+, eps=0\\.0");
    }

    @Test
    void evictsRequestThatNeverReportsCompletion() {
        SimulatedServer server = new SimulatedServer(0, 100, RequestCost.withJitter(0.01, 0));
        server.shedder.admit(header -> null);
        server.run(59, 0.001);
        assertThat(server.shedder.inProgress()).isOne();

        server.run(2, 0.001);
        assertThat(server.shedder.inProgress()).isZero();
    }

    @Test
    void doesNotCountEventStreamsAndUpgrades() {
        LoadShedder shedder = new LoadShedder();

        assertThat(shedder.admit(Map.of("accept", "text/event-stream")::get)).isPresent();
        assertThat(shedder.admit(Map.of("upgrade", "websocket")::get)).isPresent();
        assertThat(shedder.inProgress()).isZero();

        LoadShedder.Admitted first =
                shedder.admit(Map.of("upgrade", "h2c")::get).orElseThrow();
        shedder.admit(header -> null);
        assertThat(shedder.inProgress())
                .as("with an upgrade that the JDK's client offers with each request")
                .isEqualTo(2);
        first.end(200);
        first.end(200);
        assertThat(shedder.inProgress()).isOne();
    }

    @Test
    void marksRejectionSoThatPostCanBeRetried() {
        Map<String, String> headers = new HashMap<>();
        LoadShedder.setRejectionHeaders("POST", headers::put);

        assertThat(headers).containsOnly(Map.entry("Retry-After", "1"), Map.entry(RollcallHeaders.REFUSED, "true"));
    }

    @Test
    void doesNotMarkGetBecauseItMayBeTheRedirectOfProcessedPost() {
        Map<String, String> headers = new HashMap<>();
        LoadShedder.setRejectionHeaders("GET", headers::put);

        assertThat(headers).containsOnly(Map.entry("Retry-After", "1"));
    }

    @Test
    void enforcesMaxLimitWithoutOverload() {
        LoadShedder shedder = new LoadShedder(20, 2, TimeSource.system());
        shedder.admit(header -> null);
        LoadShedder.Admitted second = shedder.admit(header -> null).orElseThrow();
        assertThat(shedder.admit(header -> null)).isEmpty();

        second.end(200);
        assertThat(shedder.admit(header -> null)).isPresent();
    }

    @Test
    void rejectsLimitBelowOne() {
        assertThatThrownBy(() -> new LoadShedder(0, TimeSource.system()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("initialLimit, maxLimit: 0, 1000000 (expected: >= 1)");
    }
}
