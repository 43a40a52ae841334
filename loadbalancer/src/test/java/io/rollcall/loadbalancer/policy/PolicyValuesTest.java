package io.rollcall.loadbalancer.policy;

import static io.rollcall.loadbalancer.route.RequestMatch.attribute;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.rollcall.loadbalancer.internal.text.DurationFormat;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.loadbalancer.strategy.Strategies;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that builders can change a single field of a policy, and that policies are compared by value. */
class PolicyValuesTest {

    private static ServicePolicy.Builder fullPolicy() {
        return ServicePolicy.builder()
                .strategy(Strategies.peakEwma())
                .hashKey("user-id")
                .laneHeader("x-lane")
                .route(Route.when(attribute("x-canary").is("true")).to(Subset.version("2.x")))
                .require(Subset.env("prod"))
                .prefer(Subset.zone("a"))
                .outlierDetection(o -> o.slowness(false).maxEjected(0.3))
                .drainingAsLastResort(false)
                .slowStart(s -> s.window(Duration.ofSeconds(9)).minShare(0.3))
                .loadWeights(LoadWeights.byUtilization())
                .locality(l -> l.zone("a").fallback("b"))
                .instancesPerCaller(InstancesPerCaller.of(20, "me"))
                .retry(r -> r.attempts(4).budget(0.4))
                .timeout(Duration.ofSeconds(70))
                .attemptTimeout(Duration.ofSeconds(7))
                .bulkhead(b -> b.maxConcurrentCalls(7))
                .hedging(Hedging.atPercentile(0.9));
    }

    @Test
    void changesSingleFieldOfPolicy() {
        ServicePolicy policy = fullPolicy().build();

        ServicePolicy changedPolicy =
                policy.toBuilder().retry(r -> r.attempts(9)).build();

        assertThat(changedPolicy).isNotEqualTo(policy);
        assertThat(changedPolicy.retry().attempts()).isEqualTo(9);
        assertThat(changedPolicy.retry().budget()).isEqualTo(0.4);
        assertThat(changedPolicy.toBuilder().retry(policy.retry()).build()).isEqualTo(policy);
    }

    /** A much longer duration would overflow in nanoseconds and make every call fail. */
    @Test
    void limitsDurationsToOneYear() {
        Duration endlessDuration = ChronoUnit.FOREVER.getDuration();
        List<Consumer<Duration>> setters = List.of(
                ServicePolicy.builder()::timeout,
                ServicePolicy.builder()::attemptTimeout,
                RetryPolicy.builder()::maxRetryAfter,
                max -> RetryPolicy.builder().backoff(Duration.ofMillis(1), max),
                Hedging::after,
                SlowStart::over,
                OutlierDetection.builder()::maxEjection);

        assertThat(setters)
                .allSatisfy(setter -> assertThatIllegalArgumentException()
                        .isThrownBy(() -> setter.accept(endlessDuration))
                        .withMessageEndingWith(
                                ": " + DurationFormat.of(endlessDuration) + " (expected: at most 365 days)"));
    }

    @Test
    void identicallyBuiltPoliciesAreEqual() {
        assertThat(fullPolicy().build())
                .isEqualTo(fullPolicy().build())
                .hasSameHashCodeAs(fullPolicy().build())
                .isNotEqualTo(ServicePolicy.defaults());
    }

    /** Fails if equals ignores a field, other than the two that are computed from {@code required}. */
    @Test
    void equalsComparesEveryField() {
        assertThat(fullPolicy().build().toString())
                .as("each option must be in ServicePolicy.values(), and be set in PolicyValuesTest.fullPolicy()")
                .contains(Stream.of(ServicePolicy.class.getDeclaredFields())
                        .filter(field -> !Modifier.isStatic(field.getModifiers()))
                        .filter(field -> !field.getName().matches("requiredComparisons|allowedInstances|ownEnv"))
                        .map(field -> field.getName() + "=")
                        .toList());
    }

    @Test
    void describesDifferencesFromDefaults() {
        assertThat(ServicePolicy.defaults()).hasToString("defaults");
        assertThat(ServicePolicy.builder()
                        .strategy(Strategies.leastRequest(3))
                        .require(Subset.env("prod"))
                        .build())
                .hasToString("{strategy=LeastRequest[choices=3], required=[env prod]}");
        assertThat(ServicePolicy.builder()
                        .outlierDetection(OutlierDetection.disabled())
                        .build())
                .hasToString("{outlierDetection=off}");
    }

    @Test
    void strategiesWithTheSameOptionsAreEqual() {
        for (String name : Strategies.names()) {
            assertThat(Strategies.named(name)).isEqualTo(Strategies.named(name));
        }
        assertThat(Strategies.maglev(o -> o.boundedLoad(2))).isNotEqualTo(Strategies.maglev());
    }

    @Test
    void replacesAdditiveSettings() {
        ServicePolicy policy = ServicePolicy.builder()
                .route(Route.to(Subset.all()))
                .require(Subset.env("prod"))
                .prefer(Subset.zone("a"))
                .hashKey("user-id")
                .build();

        ServicePolicy clearedPolicy = policy.toBuilder()
                .routes(List.of())
                .replaceRequired(List.of())
                .replacePreferred(List.of())
                .hashKey(null)
                .build();

        assertThat(clearedPolicy).isEqualTo(ServicePolicy.defaults());
    }

    @Test
    void rebuildingPreservesEveryValue() {
        RetryPolicy retry = RetryPolicy.builder()
                .attempts(7)
                .budget(0.7)
                .minPerSecond(7)
                .onStatus(500)
                .onTimeout(false)
                .nonIdempotentOnTooManyRequests(true)
                .backoff(Duration.ofMillis(7), Duration.ofMillis(70))
                .maxRetryAfter(Duration.ofSeconds(7))
                .build();
        OutlierDetection outlierDetection = OutlierDetection.builder()
                .enabled(false)
                .slowness(false)
                .maxEjection(Duration.ofSeconds(9))
                .maxEjected(0.7)
                .build();
        SlowStart slowStart = SlowStart.builder()
                .window(Duration.ofSeconds(7))
                .aggression(7)
                .minShare(0.7)
                .build();
        Locality locality =
                Locality.builder().zone("a").minInstances(7).fallback("b").build();

        assertEqualCopy(retry, retry.toBuilder().build(), RetryPolicy.defaults());
        assertEqualCopy(outlierDetection, outlierDetection.toBuilder().build(), OutlierDetection.defaults());
        assertEqualCopy(slowStart, slowStart.toBuilder().build(), SlowStart.disabled());
        assertEqualCopy(SlowStart.adaptive(), SlowStart.adaptive().toBuilder().build(), SlowStart.disabled());
        assertEqualCopy(locality, locality.toBuilder().build(), Locality.disabled());
    }

    private static void assertEqualCopy(Object value, Object copy, Object differentValue) {
        assertThat(copy).isEqualTo(value).hasSameHashCodeAs(value).isNotSameAs(value);
        assertThat(copy).hasToString(value.toString()).isNotEqualTo(differentValue);
        assertThat(copy).usingRecursiveComparison().isEqualTo(value);
    }

    @Test
    void disablesFeaturesSetToOff() {
        assertThat(OutlierDetection.disabled().isEnabled()).isFalse();
        assertThat(RetryPolicy.disabled().isEnabled()).isFalse();
        assertThat(Hedging.disabled().isEnabled()).isFalse();
        assertThat(SlowStart.disabled().isEnabled()).isFalse();
        assertThat(Locality.disabled().isEnabled()).isFalse();
        assertThat(InstancesPerCaller.disabled().isEnabled()).isFalse();
        assertThat(OutlierDetection.defaults().isEnabled()).isTrue();
        assertThat(RetryPolicy.defaults().isEnabled()).isTrue();
        assertThat(Locality.ofZone("a").isEnabled()).isTrue();
        assertThat(InstancesPerCaller.of(1, "me").isEnabled()).isTrue();
    }

    @Test
    void clearsTimeout() {
        ServicePolicy policy = ServicePolicy.builder()
                .attemptTimeout(Duration.ofSeconds(1))
                .timeout(Duration.ofSeconds(2))
                .build();

        assertThat(policy.toBuilder().attemptTimeout(null).timeout(null).build())
                .isEqualTo(ServicePolicy.defaults());
    }

    @Test
    void disablingRetriesKeepsTheTimeouts() {
        ServicePolicy policy =
                ServicePolicy.builder()
                        .timeout(Duration.ofSeconds(2))
                        .attemptTimeout(Duration.ofSeconds(1))
                        .build()
                        .toBuilder()
                        .retry(RetryPolicy.disabled())
                        .build();

        assertThat(policy.timeout()).isEqualTo(Duration.ofSeconds(2));
        assertThat(policy.attemptTimeout()).isEqualTo(Duration.ofSeconds(1));
    }

    @Test
    void namesMissingArgument() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Locality.builder().build())
                .withMessage("zone: \"\" (expected: not empty)");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> InstancesPerCaller.of(0, "me"))
                .withMessage("size: 0 (expected: 1 or more)");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> InstancesPerCaller.of(3, ""))
                .withMessage("caller: \"\" (expected: not empty)");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Hedging.atPercentile(1))
                .withMessage("percentile: 1.0 (expected: above 0 and below 1)");
    }
}
