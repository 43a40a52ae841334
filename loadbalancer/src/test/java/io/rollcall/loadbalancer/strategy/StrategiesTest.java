package io.rollcall.loadbalancer.strategy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.rollcall.Balancers;
import io.rollcall.Fleet;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.model.ServiceInstance;
import java.time.Duration;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class StrategiesTest {
    static List<String> builtInNames() {
        return List.of(
                "least-request",
                "maglev",
                "peak-ewma",
                "random",
                "rendezvous",
                "ring-hash",
                "round-robin",
                "smooth-weighted-round-robin",
                "weighted-random");
    }

    @Test
    void everyStrategyHasName() {
        assertThat(Strategies.names()).containsAll(builtInNames());
    }

    @ParameterizedTest
    @MethodSource("builtInNames")
    void findsEachStrategyByName(String name) {
        Strategy strategy = Strategies.named(name);

        assertThat(strategy.name()).isEqualTo(name);
        assertThat(Strategies.named(name)).as("one object serves one service").isNotSameAs(strategy);
    }

    @Test
    void listsKnownNamesForUnknownName() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Strategies.named("roundrobin"))
                .withMessageStartingWith("strategy: \"roundrobin\" (expected: one of [")
                .withMessageContaining("round-robin");
    }

    @Test
    void suggestsFixIfLibraryForSchemeIsMissing() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Strategies.named("wasm:/etc/rollcall/p2c.wasm"))
                .withMessageContaining("(expected: a scheme whose library is on the class path, such as rollcall-wasm");
    }

    @ParameterizedTest
    @MethodSource("builtInNames")
    void everyStrategyPicksOnlyInstance(String name) {
        List<ServiceInstance> fleet = Fleet.weights(7);
        LoadBalancer balancer = Balancers.of(Strategies.named(name), fleet);

        assertThat(Balancers.counts(balancer, fleet, 10)).containsExactly(10);
    }

    @ParameterizedTest
    @MethodSource("builtInNames")
    void equalInputGivesEqualPicks(String name) {
        List<ServiceInstance> fleet = Fleet.weighted(12, i -> 10 + i);
        LoadBalancer firstBalancer = Balancers.of(Strategies.named(name), fleet);
        LoadBalancer secondBalancer = Balancers.of(Strategies.named(name), fleet);

        for (int i = 0; i < 200; i++) {
            assertThat(firstBalancer.choose()).isEqualTo(secondBalancer.choose());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {Integer.MIN_VALUE, 0, 1})
    void rejectsFewerThanTwoChoices(int choices) {
        assertRejected("choices: " + choices + " (expected: 2 or more)", () -> Strategies.leastRequest(choices));
        assertRejected("choices: ", () -> Strategies.peakEwma(o -> o.choices(choices)));
    }

    @Test
    void rejectsDurationsOutOfRange() {
        assertRejected("decay: 0ms (expected: above 0", () -> Strategies.peakEwma(o -> o.decay(Duration.ZERO)));
        assertRejected("initial: 2h", () -> Strategies.peakEwma(o -> o.initial(Duration.ofHours(2))));
    }

    @ParameterizedTest
    @ValueSource(ints = {-7, 0, 10, 97, 65_536, 5_000_012, Integer.MAX_VALUE})
    void requiresPrimeTableSize(int size) {
        assertRejected(
                "tableSize: " + size + " (expected: a prime > 100", () -> Strategies.maglev(o -> o.tableSize(size)));
    }

    @Test
    void requiresPositiveAndOrderedPointLimits() {
        assertRejected("points: 0, 10", () -> Strategies.ringHash(o -> o.points(0, 10)));
        assertRejected("points: 11, 10", () -> Strategies.ringHash(o -> o.points(11, 10)));
        assertRejected("points: 1, 8388609", () -> Strategies.ringHash(o -> o.points(1, 8_388_609)));
    }

    @ParameterizedTest
    @ValueSource(doubles = {Double.NaN, Double.NEGATIVE_INFINITY, 0, 1, 100.1, Double.POSITIVE_INFINITY})
    void requiresLoadBoundAboveOne(double factor) {
        assertRejected("boundedLoad: ", () -> Strategies.ringHash(o -> o.boundedLoad(factor)));
        assertRejected("boundedLoad: ", () -> Strategies.maglev(o -> o.boundedLoad(factor)));
        assertRejected("boundedLoad: ", () -> Strategies.rendezvous(factor));
    }

    private static void assertRejected(String message, ThrowingCallable call) {
        assertThatIllegalArgumentException().isThrownBy(call).withMessageStartingWith(message);
    }
}
