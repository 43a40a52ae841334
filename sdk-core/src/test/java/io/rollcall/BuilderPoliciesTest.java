package io.rollcall;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.loadbalancer.policy.RetryPolicy;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.Subset;
import org.junit.jupiter.api.Test;

/** Tests how the Rollcall builder combines a policy change with a previously set policy. */
class BuilderPoliciesTest {
    private final RollcallBuilder builder = Rollcall.builder().closeOnShutdown(false);

    @Test
    void appliesChangeToPreviousPolicy() {
        builder.service("users", policy -> policy.require(Subset.env("prod")))
                .service("users", policy -> policy.retry(retry -> retry.attempts(5)));

        assertThat(usersPolicy().required()).hasToString("[env prod]");
        assertThat(usersPolicy().retry().attempts()).isEqualTo(5);
    }

    @Test
    void appliesFirstChangeToDefaultPolicy() {
        builder.defaultPolicy(policy -> policy.retry(RetryPolicy.disabled()))
                .defaultPolicy(policy -> policy.drainingAsLastResort(false))
                .service("users", policy -> policy.require(Subset.env("prod")));

        assertThat(usersPolicy().retry()).isSameAs(RetryPolicy.disabled());
        assertThat(usersPolicy().drainingAsLastResort()).isFalse();
    }

    @Test
    void policyValueReplacesPreviousPolicy() {
        builder.service("users", policy -> policy.require(Subset.env("prod")))
                .service("users", ServicePolicy.defaults());

        assertThat(usersPolicy().required()).isEmpty();
    }

    private ServicePolicy usersPolicy() {
        return builder.policies().forService("users");
    }
}
