package io.rollcall.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Fleet;
import io.rollcall.loadbalancer.event.InstanceEjectedEvent;
import io.rollcall.loadbalancer.event.InstanceReturnedEvent;
import io.rollcall.loadbalancer.event.LoadBalancerListener;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.rollcall.random.Randomness;
import io.rollcall.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests instances that fail some of their calls. Checks the failures per minute and the ejections. */
class FailureRatesTest {
    private static final int MINUTE_MILLIS = 60_000;

    private final VirtualTime time = new VirtualTime();
    private final long startMillis = time.currentTimeMillis();
    private final Randomness random = Randomness.seeded(7);
    private final List<String> ejectionHistory = new ArrayList<>();
    private final List<String> ejectedIds = new ArrayList<>();

    @ParameterizedTest(name = "{0} instances, {1} calls/s")
    @CsvSource({"2, 120", "3, 120", "4, 120", "5, 120", "10, 120", "2, 12", "3, 12", "4, 12", "3, 2000"})
    @Tag("F57")
    void ejectsInstanceThatFailsTwoOfThreeCalls(int instances, int callsPerSecond) {
        int failures = countFailuresInOneMinute(
                instances,
                callsPerSecond,
                (instance, call) -> instance.equals("i0") && call % 3 != 0,
                Duration.ofMillis(250));

        assertThat(ejectionHistory).isNotEmpty().containsOnly("i0");
        assertThat(failures).isLessThan(60 + callsPerSecond);
    }

    @ParameterizedTest(name = "{0} instances")
    @ValueSource(ints = {2, 3, 4, 10})
    @Tag("F57")
    @Tag("extended")
    void ejectsNoInstanceIfAllFailEqually(int instances) {
        for (double share : new double[] {0.01, 0.1, 0.3, 0.5, 0.9}) {
            int failures = countFailuresInOneMinute(
                    instances, 500, (instance, call) -> random.nextDouble() < share, Duration.ofMillis(100));

            assertThat(ejectionHistory).as("%.0f %% fail", 100 * share).isEmpty();
            assertThat(failures).isPositive();
        }
    }

    @ParameterizedTest(name = "{0} instances")
    @ValueSource(ints = {2, 3, 4})
    @Tag("F57")
    void keepsInstanceWithSlightlyHigherFailureRate(int instances) {
        countFailuresInOneMinute(
                instances,
                500,
                (instance, call) -> random.nextDouble() < (instance.equals("i0") ? 0.02 : 0.01),
                Duration.ofMillis(250));

        assertThat(ejectionHistory).isEmpty();
    }

    @ParameterizedTest(name = "{0} instances")
    @ValueSource(ints = {2, 3, 4, 10})
    @Tag("F57")
    void ejectsNoInstanceAfterSharedDependencyFails(int instances) {
        countFailuresInOneMinute(instances, 500, (instance, call) -> elapsedPeriods() / 2 == 1, Duration.ofMillis(250));

        assertThat(ejectedIds).isEmpty();
    }

    @ParameterizedTest(name = "{0} instances, {1} calls/s")
    @CsvSource({"2, 100", "3, 100", "5, 100", "10, 100", "3, 5", "3, 1000"})
    @Tag("F57")
    void movesEjectionWhenErrorsMoveToAnotherInstance(int instances, int callsPerSecond) {
        int failures = countFailuresInOneMinute(
                instances,
                callsPerSecond,
                (instance, call) -> instance.equals("i" + elapsedPeriods() % 2),
                Duration.ofMillis(250));

        assertThat(ejectionHistory).containsOnly("i0", "i1");
        assertThat(failures).isLessThan(6 * 10);
    }

    @ParameterizedTest(name = "{1} of {0} instances")
    @CsvSource({"3, 2", "5, 2", "10, 9", "200, 100"})
    @Tag("F57")
    @Tag("extended")
    void avoidsAnyNumberOfFailingInstances(int instances, int failingInstances) {
        int callsPerSecond = 30 * instances;

        int failures = countFailuresInOneMinute(
                instances,
                callsPerSecond,
                (instance, call) -> Integer.parseInt(instance.substring(1)) < failingInstances,
                Duration.ofMillis(250));

        assertThat(failures).isLessThan(60 * callsPerSecond / 25);
    }

    @Test
    @Tag("F57")
    void doesNotAlternateEjectionsOfEquallyFailingInstances() {
        LoadBalancer balancer = LoadBalancer.builder(Fleet.SERVICE)
                .randomness(Randomness.seeded(1))
                .clock(time)
                .listener(listener())
                .build();
        balancer.update(Fleet.of(2));

        for (int call = 0; call < 1_000; call++) {
            time.advance(Duration.ofMillis(10));
            balancer.select(RequestContext.empty()).complete(Outcome.SERVER_ERROR);
        }

        assertThat(ejectionHistory).isEmpty();
    }

    /** Returns the number of elapsed 10-second periods. */
    private long elapsedPeriods() {
        return (time.currentTimeMillis() - startMillis) / 10_000;
    }

    /** @param fails whether an instance fails its n-th call */
    private int countFailuresInOneMinute(
            int instances, int callsPerSecond, BiPredicate<String, Integer> fails, Duration tickInterval) {
        LoadBalancer balancer = LoadBalancer.builder(Fleet.SERVICE)
                .clock(time)
                .randomness(Randomness.seeded(1))
                .listener(listener())
                .build();
        balancer.update(Fleet.of(instances));
        Map<String, Integer> calls = new HashMap<>();
        int failures = 0;
        long lastTickMillis = 0;
        for (long call = 0; call < (long) callsPerSecond * MINUTE_MILLIS / 1_000; call++) {
            long millis = call * 1_000 / callsPerSecond;
            time.advance(Duration.ofNanos(1_000_000_000L / callsPerSecond));
            if (millis - lastTickMillis >= tickInterval.toMillis()) {
                lastTickMillis = millis;
                balancer.tick();
            }
            Selection selection = balancer.select(RequestContext.empty());
            String id = selection.instance().id();
            boolean isFailure = fails.test(id, calls.merge(id, 1, Integer::sum));
            selection.complete(isFailure ? Outcome.SERVER_ERROR : Outcome.SUCCESS);
            failures += isFailure ? 1 : 0;
        }
        return failures;
    }

    private LoadBalancerListener listener() {
        return new LoadBalancerListener() {
            @Override
            public void onInstanceEjected(InstanceEjectedEvent event) {
                ejectionHistory.add(event.instance().id());
                ejectedIds.add(event.instance().id());
            }

            @Override
            public void onInstanceReturned(InstanceReturnedEvent event) {
                ejectedIds.remove(event.instance().id());
            }
        };
    }
}
