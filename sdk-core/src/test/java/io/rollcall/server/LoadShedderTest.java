package io.rollcall.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.http.RollcallHeaders;
import io.rollcall.server.SimulatedServer.Need;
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
    private static final Function<Random, Need> QUICK = Need.about(0, 0.005);
    private static final Function<Random, Need> POOL = random ->
            random.nextBoolean() ? new Need(0.001, 0) : Need.about(0, 0.05).apply(random);

    static Stream<Arguments> mixes() {
        return Stream.of(
                mix("one in six takes 2 s", 300, random -> new Need(random.nextInt(6) == 0 ? 2 : 0.015, 0)),
                mix("heavy tail", 400, random -> new Need(Math.min(60, 0.01 * Math.pow(random.nextDouble(), -0.8)), 0)),
                mix("a third are long polls", 15, random -> new Need(random.nextInt(3) == 0 ? 25 : 0.004, 0)),
                mix("all wait", 150, Need.about(3, 0)));
    }

    private static Arguments mix(String name, double perSecond, Function<Random, Need> requests) {
        return Arguments.of(name, perSecond, requests);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("mixes")
    @Tag("F84")
    void slowRequestsAreNoOverload(String name, double perSecond, Function<Random, Need> requests) {
        SimulatedServer server = new SimulatedServer(0, perSecond, requests);

        assertThat(server.run(180, 1).refused()).isLessThan(0.01);
    }

    @Test
    void requestsThatNeverEndDisturbNoOthers() {
        LoadShedder shedder = new LoadShedder();
        for (int i = 0; i < 1_000; i++) {
            shedder.admit(none -> null);
            assertThat(shedder.admit(none -> null)).hasValueSatisfying(quick -> quick.end(200));
        }
    }

    @Test
    void aBurstAfterAnIdleNightIsNoOverload() {
        SimulatedServer server = new SimulatedServer(0, 800, Need.about(0.2, 0));
        server.run(3_600, 0.001);

        assertThat(server.run(20, 1).refused()).isLessThan(0.01);
    }

    @Test
    void aDependencyThatBecomesSlowIsNoOverload() {
        SimulatedServer server = new SimulatedServer(0, 300, Need.about(0.02, 0));
        server.run(60, 1);
        server.change(Need.about(0.8, 0));

        assertThat(server.run(120, 1).refused()).isLessThan(0.01);
    }

    @ParameterizedTest
    @ValueSource(doubles = {0, 0.02, 0.2})
    @Tag("F84")
    void twiceTheLoadCostsNeitherThroughputNorTime(double wait) {
        SimulatedServer server = new SimulatedServer(2, 400, Need.about(wait, 0.005));
        server.run(60, 0.8);
        Result usual = server.run(30, 0.8);

        server.run(10, 2);
        Result overloaded = server.run(30, 2);

        assertThat(usual.refused()).isZero();
        assertThat(overloaded.goodput()).isGreaterThan(0.95);
        assertThat(overloaded.slowestOfAHundred()).isLessThan(2 * usual.slowestOfAHundred());
    }

    @Test
    void slowRequestsDoNotHideAnOverload() {
        SimulatedServer server = new SimulatedServer(
                2,
                400,
                random -> new Need(
                        random.nextInt(10) == 0 ? 1 : 0, QUICK.apply(random).work()));
        server.run(60, 0.8);
        server.run(40, 2);
        Result overloaded = server.run(60, 2);

        assertThat(overloaded.goodput()).isGreaterThan(0.85);
        assertThat(overloaded.slowestOfAHundredInLine()).isLessThan(0.1);
    }

    @Test
    void adaptsToPoolThatHalfOfRequestsUse() {
        SimulatedServer server = new SimulatedServer(10, 200, POOL);
        server.run(60, 1.6);
        Result usual = server.run(60, 1.6);
        server.run(40, 4);
        Result overloaded = server.run(60, 4);

        assertThat(overloaded.goodput()).isGreaterThan(0.95);
        assertThat(overloaded.slowestOfAHundredInLine()).isLessThan(2 * usual.slowestOfAHundredInLine());
    }

    @ParameterizedTest
    @ValueSource(doubles = {0.005, 0.04, 0.2})
    @Tag("extended")
    void anOverloadOfAnHourDoesNotBecomeNormal(double work) {
        SimulatedServer server = new SimulatedServer(2, 2 / work, Need.about(0, work));
        server.run(60, 0.8);
        server.run(3_600, 2);

        assertThat(server.shedder.limit()).isBetween(3, 10);
        assertThat(server.run(60, 2).slowestOfAHundred()).isLessThan(8 * work);
    }

    @Test
    void afterAnOverloadNothingIsRefused() {
        SimulatedServer server = new SimulatedServer(2, 400, QUICK);
        server.run(60, 0.8);
        server.run(30, 2);
        server.run(10, 0.7);
        assertThat(server.run(60, 0.7).refused()).isLessThan(0.01);

        server.run(30, 2);
        server.change(Need.about(1, 0));
        server.run(20, 0.7);
        assertThat(server.run(60, 0.7).refused()).as("requests that only wait").isLessThan(0.01);
    }

    @Test
    void theLeastImportantRequestsAreRefusedFirst() {
        SimulatedServer server = new SimulatedServer(2, 400, QUICK);
        Map<Priority, Double> demand =
                Map.of(Priority.CRITICAL, 0.2, Priority.HIGH, 0.2, Priority.NORMAL, 0.8, Priority.LOW, 0.8);
        server.run(30, demand);
        Result result = server.run(60, demand);

        assertThat(result.served(Priority.CRITICAL)).isGreaterThan(0.97);
        assertThat(result.served(Priority.HIGH)).isBetween(0.85, result.served(Priority.CRITICAL));
        assertThat(result.served(Priority.NORMAL)).isBetween(0.4, result.served(Priority.HIGH));
        assertThat(result.served(Priority.LOW)).isLessThan(0.4);
        assertThat(result.goodput()).isGreaterThan(0.95);
    }

    @Test
    void theReportTellsWhatTheServerCouldServe() {
        SimulatedServer server = new SimulatedServer(2, 400, QUICK);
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
        SimulatedServer server = new SimulatedServer(0, 100, Need.about(0.01, 0));
        server.shedder.admit(none -> null);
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
        shedder.admit(none -> null);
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
        LoadShedder.setRejectionHeaders(headers::put);

        assertThat(headers).containsOnly(Map.entry("Retry-After", "1"), Map.entry(RollcallHeaders.REFUSED, "true"));
    }

    @Test
    void aMaximumHoldsWithoutAnOverload() {
        LoadShedder shedder = new LoadShedder(20, 2, TimeSource.system());
        shedder.admit(none -> null);
        LoadShedder.Admitted second = shedder.admit(none -> null).orElseThrow();
        assertThat(shedder.admit(none -> null)).isEmpty();

        second.end(200);
        assertThat(shedder.admit(none -> null)).isPresent();
    }

    @Test
    void aLimitBelowOneIsRefused() {
        assertThatThrownBy(() -> new LoadShedder(0, TimeSource.system()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("initialLimit, maxLimit: 0, 1000000 (expected: >= 1)");
    }
}
