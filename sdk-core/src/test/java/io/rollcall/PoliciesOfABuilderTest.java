package io.rollcall;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.loadbalancer.policy.RetryPolicy;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.Subset;
import org.junit.jupiter.api.Test;

/** Tests how the Rollcall builder combines a policy change with a previously set policy. */
class PoliciesOfABuilderTest {
    private final RollcallBuilder builder = Rollcall.builder().closeOnShutdown(false);

    @Test
    void aChangeAddsToThePolicyThatWasSetBefore() {
        builder.service("users", policy -> policy.require(Subset.env("prod")))
                .service("users", policy -> policy.retry(retry -> retry.attempts(5)));

        assertThat(users().required()).hasToString("[env prod]");
        assertThat(users().retry().attempts()).isEqualTo(5);
    }

    @Test
    void theFirstChangeOfAServiceStartsFromTheDefaultPolicy() {
        builder.defaultPolicy(policy -> policy.retry(RetryPolicy.disabled()))
                .defaultPolicy(policy -> policy.drainingAsLastResort(false))
                .service("users", policy -> policy.require(Subset.env("prod")));

        assertThat(users().retry()).isSameAs(RetryPolicy.disabled());
        assertThat(users().drainingAsLastResort()).isFalse();
    }

    @Test
    void policyValueReplacesPreviousPolicy() {
        builder.service("users", policy -> policy.require(Subset.env("prod")))
                .service("users", ServicePolicy.defaults());

        assertThat(users().required()).isEmpty();
    }

    private ServicePolicy users() {
        return builder.policies().forService("users");
    }
}
