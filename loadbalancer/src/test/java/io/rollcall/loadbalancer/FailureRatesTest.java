package io.rollcall.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.rollcall.random.Randomness;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests instances that fail some of their calls. Checks the failures per minute and the ejections. */
class FailureRatesTest {
    private final Randomness random = Randomness.seeded(7);
    private SimulatedService service = new SimulatedService(2, "least-request");

    /**
     * Fault: Outlier detection that is designed for large fleets misjudges small fleets. It keeps an instance that
     * fails 67% of its calls, or ejects an instance for a fault that all instances share. An instance that has
     * recovered can also block the next ejection.
     */
    @ParameterizedTest(name = "{0} instances, {1} calls/s")
    @CsvSource({"2, 120", "3, 120", "4, 120", "5, 120", "10, 120", "2, 12", "3, 12", "4, 12", "3, 2000"})
    void ejectsInstanceThatFailsTwoOfThreeCalls(int instances, int callsPerSecond) {
        int failures = countFailuresInOneMinute(
                instances, callsPerSecond, (instance, call) -> instance.equals("i0") && call % 3 != 0);

        assertThat(ejectionHistory()).isNotEmpty().containsOnly("i0");
        assertThat(failures).isLessThan(60 + callsPerSecond);
    }

    @ParameterizedTest(name = "{0} instances")
    @ValueSource(ints = {2, 3, 4, 10})
    @Tag("extended")
    void ejectsNoInstanceIfAllFailEqually(int instances) {
        for (double share : new double[] {0.01, 0.1, 0.3, 0.5, 0.9}) {
            int failures = countFailuresInOneMinute(instances, 500, (instance, call) -> random.nextDouble() < share);

            assertThat(ejectionHistory()).as("%.0f %% fail", 100 * share).isEmpty();
            assertThat(failures).isPositive();
        }
    }

    @ParameterizedTest(name = "{0} instances")
    @ValueSource(ints = {2, 3, 4})
    void keepsInstanceWithSlightlyHigherFailureRate(int instances) {
        countFailuresInOneMinute(
                instances, 500, (instance, call) -> random.nextDouble() < (instance.equals("i0") ? 0.02 : 0.01));

        assertThat(ejectionHistory()).isEmpty();
    }

    @ParameterizedTest(name = "{0} instances")
    @ValueSource(ints = {2, 3, 4, 10})
    void ejectsNoInstanceAfterSharedDependencyFails(int instances) {
        countFailuresInOneMinute(instances, 500, (instance, call) -> elapsedPeriods() / 2 == 1);

        assertThat(service.ejectedSeconds).as("ended ejections").hasSameSizeAs(service.ejections);
    }

    @ParameterizedTest(name = "{0} instances, {1} calls/s")
    @CsvSource({"2, 100", "3, 100", "5, 100", "10, 100", "3, 5", "3, 1000"})
    void movesEjectionWhenErrorsMoveToAnotherInstance(int instances, int callsPerSecond) {
        int failures = countFailuresInOneMinute(
                instances, callsPerSecond, (instance, call) -> instance.equals("i" + elapsedPeriods() % 2));

        assertThat(ejectionHistory()).containsOnly("i0", "i1");
        assertThat(failures).isLessThan(6 * 10);
    }

    @ParameterizedTest(name = "{1} of {0} instances")
    @CsvSource({"3, 2", "5, 2", "10, 9", "200, 100"})
    @Tag("extended")
    void avoidsAnyNumberOfFailingInstances(int instances, int failingInstances) {
        int callsPerSecond = 30 * instances;

        int failures = countFailuresInOneMinute(
                instances,
                callsPerSecond,
                (instance, call) -> Integer.parseInt(instance.substring(1)) < failingInstances);

        assertThat(failures).isLessThan(60 * callsPerSecond / 25);
    }

    @Test
    void doesNotAlternateEjectionsOfEquallyFailingInstances() {
        for (int call = 0; call < 1_000; call++) {
            service.advanceTime(0.01);
            service.balancer.select(RequestContext.empty()).complete(Outcome.SERVER_ERROR);
        }

        assertThat(ejectionHistory()).isEmpty();
    }

    /** Returns the number of elapsed 10-second periods. */
    private long elapsedPeriods() {
        return (long) service.now() / 10;
    }

    /** @param fails whether an instance fails its n-th call */
    private int countFailuresInOneMinute(int instances, int callsPerSecond, BiPredicate<String, Integer> fails) {
        service = new SimulatedService(instances, "least-request");
        Map<String, Integer> calls = new HashMap<>();
        int failures = 0;
        for (int call = 0; call < 60 * callsPerSecond; call++) {
            service.advanceTime(1.0 / callsPerSecond);
            Selection selection = service.balancer.select(RequestContext.empty());
            String id = selection.instance().id();
            boolean isFailure = fails.test(id, calls.merge(id, 1, Integer::sum));
            selection.complete(isFailure ? Outcome.SERVER_ERROR : Outcome.SUCCESS);
            failures += isFailure ? 1 : 0;
        }
        return failures;
    }

    private Stream<String> ejectionHistory() {
        return service.ejections.stream().map(event -> event.instance().id());
    }
}
