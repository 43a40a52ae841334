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
    private static final int MINUTE = 60_000;

    private final VirtualTime time = new VirtualTime();
    private final long start = time.currentTimeMillis();
    private final Randomness chance = Randomness.seeded(7);
    private final List<String> ejected = new ArrayList<>();
    private final List<String> out = new ArrayList<>();

    @ParameterizedTest(name = "{0} instances, {1} calls/s")
    @CsvSource({"2, 120", "3, 120", "4, 120", "5, 120", "10, 120", "2, 12", "3, 12", "4, 12", "3, 2000"})
    @Tag("F57")
    void ejectsInstanceThatFailsTwoOfThreeCalls(int instances, int perSecond) {
        int failed = failedInAMinute(
                instances,
                perSecond,
                (instance, call) -> instance.equals("i0") && call % 3 != 0,
                Duration.ofMillis(250));

        assertThat(ejected).isNotEmpty().containsOnly("i0");
        assertThat(failed).isLessThan(60 + perSecond);
    }

    @ParameterizedTest(name = "{0} instances")
    @ValueSource(ints = {2, 3, 4, 10})
    @Tag("F57")
    void ejectsNoInstanceIfAllFailEqually(int instances) {
        for (double share : new double[] {0.01, 0.1, 0.3, 0.5, 0.9}) {
            int failed = failedInAMinute(
                    instances, 500, (instance, call) -> chance.nextDouble() < share, Duration.ofMillis(100));

            assertThat(ejected).as("%.0f %% fail", 100 * share).isEmpty();
            assertThat(failed).isPositive();
        }
    }

    @ParameterizedTest(name = "{0} instances")
    @ValueSource(ints = {2, 3, 4})
    @Tag("F57")
    void keepsInstanceWithSlightlyHigherFailureRate(int instances) {
        failedInAMinute(
                instances,
                500,
                (instance, call) -> chance.nextDouble() < (instance.equals("i0") ? 0.02 : 0.01),
                Duration.ofMillis(250));

        assertThat(ejected).isEmpty();
    }

    @ParameterizedTest(name = "{0} instances")
    @ValueSource(ints = {2, 3, 4, 10})
    @Tag("F57")
    void ejectsNoInstanceAfterSharedDependencyFails(int instances) {
        failedInAMinute(instances, 500, (instance, call) -> tens() / 2 == 1, Duration.ofMillis(250));

        assertThat(out).isEmpty();
    }

    @ParameterizedTest(name = "{0} instances, {1} calls/s")
    @CsvSource({"2, 100", "3, 100", "5, 100", "10, 100", "3, 5", "3, 1000"})
    @Tag("F57")
    void movesEjectionWhenErrorsMoveToAnotherInstance(int instances, int perSecond) {
        int failed = failedInAMinute(
                instances, perSecond, (instance, call) -> instance.equals("i" + tens() % 2), Duration.ofMillis(250));

        assertThat(ejected).containsOnly("i0", "i1");
        assertThat(failed).isLessThan(6 * 10);
    }

    @ParameterizedTest(name = "{1} of {0} instances")
    @CsvSource({"3, 2", "5, 2", "10, 9", "200, 100"})
    @Tag("F57")
    void avoidsAnyNumberOfFailingInstances(int instances, int failing) {
        int perSecond = 30 * instances;

        int failed = failedInAMinute(
                instances,
                perSecond,
                (instance, call) -> Integer.parseInt(instance.substring(1)) < failing,
                Duration.ofMillis(250));

        assertThat(failed).isLessThan(60 * perSecond / 25);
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

        assertThat(ejected).isEmpty();
    }

    /** Returns the number of elapsed 10-second periods. */
    private long tens() {
        return (time.currentTimeMillis() - start) / 10_000;
    }

    /** @param fails whether an instance fails its n-th call */
    private int failedInAMinute(int instances, int perSecond, BiPredicate<String, Integer> fails, Duration tick) {
        LoadBalancer balancer = LoadBalancer.builder(Fleet.SERVICE)
                .clock(time)
                .randomness(Randomness.seeded(1))
                .listener(listener())
                .build();
        balancer.update(Fleet.of(instances));
        Map<String, Integer> calls = new HashMap<>();
        int failed = 0;
        long ticked = 0;
        for (long call = 0; call < (long) perSecond * MINUTE / 1_000; call++) {
            long millis = call * 1_000 / perSecond;
            time.advance(Duration.ofNanos(1_000_000_000L / perSecond));
            if (millis - ticked >= tick.toMillis()) {
                ticked = millis;
                balancer.tick();
            }
            Selection selection = balancer.select(RequestContext.empty());
            String id = selection.instance().id();
            boolean fail = fails.test(id, calls.merge(id, 1, Integer::sum));
            selection.complete(fail ? Outcome.SERVER_ERROR : Outcome.SUCCESS);
            failed += fail ? 1 : 0;
        }
        return failed;
    }

    private LoadBalancerListener listener() {
        return new LoadBalancerListener() {
            @Override
            public void onInstanceEjected(InstanceEjectedEvent event) {
                ejected.add(event.instance().id());
                out.add(event.instance().id());
            }

            @Override
            public void onInstanceReturned(InstanceReturnedEvent event) {
                out.remove(event.instance().id());
            }
        };
    }
}
