package io.rollcall;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.call.CallRequest;
import io.rollcall.loadbalancer.policy.RetryPolicy;
import io.rollcall.loadbalancer.policy.ServicePolicies;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.policy.SlowStart;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class BuilderMisuseTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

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
