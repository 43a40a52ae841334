package io.rollcall;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.call.CallRequest;
import io.rollcall.loadbalancer.policy.RetryPolicy;
import io.rollcall.loadbalancer.policy.ServicePolicies;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.policy.SlowStart;
import java.time.Duration;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class BuilderMisuseTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Set<String> ADDING_METHODS = Set.of("prefetch", "secureServices");

    static Stream<Arguments> repeatedCalls() {
        return Stream.of(
                row(
                        "registry",
                        (builder, name) -> builder.registry("http://" + name),
                        builder -> builder.registry.firstEndpoint()),
                row("ownService", RollcallBuilder::ownService, RollcallBuilder::pinnedServices),
                row("prefetch", RollcallBuilder::prefetch, RollcallBuilder::pinnedServices),
                row(
                        "deadlineHeaders",
                        RollcallBuilder::deadlineHeaders,
                        builder -> builder.callConfig.deadlineHeaders()),
                row("secureServices", RollcallBuilder::secureServices, builder -> builder.secureServices));
    }

    private static Arguments row(
            String method, BiConsumer<RollcallBuilder, String> setter, Function<RollcallBuilder, Object> getter) {
        return Arguments.of(method, setter, getter);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("repeatedCalls")
    void secondCallReplacesUnlessMethodAdds(
            String method, BiConsumer<RollcallBuilder, String> setter, Function<RollcallBuilder, Object> getter) {
        RollcallBuilder builder = Rollcall.builder();

        setter.accept(builder, "first");
        setter.accept(builder, "second");

        String value = getter.apply(builder).toString();
        assertThat(value).contains("second");
        assertThat(value.contains("first")).isEqualTo(ADDING_METHODS.contains(method));
    }

    @Test
    void nullStandsForMissingAttributeOfRequest() {
        CallRequest request = CallRequest.http("POST", "/orders").and("Idempotency-Key", null);

        assertThat(request.isIdempotent()).isFalse();
        request.context().forEach((name, value) -> assertThat(value).isNotNull());
    }

    @Test
    void serviceInheritsDefaultPolicyInEitherOrder() {
        ServicePolicies defaultsFirst = Rollcall.builder()
                .defaultPolicy(policy ->
                        policy.timeout(TIMEOUT).retry(retry -> retry.attempts(5).budget(1)))
                .service("users", policy -> policy.strategy("peak-ewma"))
                .service("users", policy -> policy.retry(retry -> retry.attempts(2)))
                .policies();
        ServicePolicies defaultsLast = Rollcall.builder()
                .service("users", policy -> policy.strategy("peak-ewma"))
                .service("users", policy -> policy.retry(retry -> retry.attempts(2)))
                .defaultPolicy(policy ->
                        policy.timeout(TIMEOUT).retry(retry -> retry.attempts(5).budget(1)))
                .policies();

        assertThat(defaultsLast).isEqualTo(defaultsFirst);
        assertThat(defaultsLast.forService("users").timeout()).isEqualTo(TIMEOUT);
        assertThat(defaultsLast.forService("users").retry().attempts()).isEqualTo(2);
    }

    @Test
    void wholePolicyOfServiceIgnoresDefaultPolicy() {
        ServicePolicies policies = Rollcall.builder()
                .service("users", ServicePolicy.defaults())
                .service("users", policy -> policy.strategy("peak-ewma"))
                .defaultPolicy(policy -> policy.timeout(TIMEOUT))
                .policies();

        assertThat(policies.forService("users").timeout()).isNull();
    }

    @Test
    void untouchedBuildersCreateTheDefaults() {
        assertThat(SlowStart.builder().build())
                .isEqualTo(ServicePolicy.defaults().slowStart());
        assertThat(RetryPolicy.builder().build())
                .isEqualTo(ServicePolicy.defaults().retry());
    }
}
