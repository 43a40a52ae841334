package io.rollcall.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.loadbalancer.policy.RetryPolicy;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RetryPolicyTest {
    private static final Duration DELAY = Duration.ofMillis(10);

    @Test
    void hasConservativeDefaults() {
        RetryPolicy policy = RetryPolicy.defaults();

        assertThat(policy.attempts()).isEqualTo(3);
        assertThat(policy.statuses()).containsExactlyInAnyOrder(429, 502, 503, 504);
        assertThat(policy.onTimeout()).isTrue();
        assertThat(policy.backoffBase()).isEqualTo(Duration.ofMillis(25));
        assertThat(policy.backoffMax()).isEqualTo(Duration.ofMillis(250));
        assertThat(policy.maxRetryAfter()).isEqualTo(Duration.ofSeconds(1));
    }

    @Test
    void setsEveryOption() {
        RetryPolicy policy = RetryPolicy.builder()
                .onStatus(429, 503)
                .onTimeout(false)
                .backoff(DELAY, DELAY)
                .maxRetryAfter(Duration.ZERO)
                .build();

        assertThat(policy.statuses()).containsExactlyInAnyOrder(429, 503);
        assertThat(policy.onTimeout()).isFalse();
        assertThat(policy.backoffMax()).isEqualTo(DELAY);
        assertThat(policy.maxRetryAfter()).isZero();
        assertThat(RetryPolicy.builder().onStatus().build().statuses()).isEmpty();
    }

    @Test
    void rejectsInvalidValuesAndNamesOption() {
        RetryPolicy.Builder builder = RetryPolicy.builder();

        assertThatThrownBy(() -> builder.onStatus(200)).hasMessage("onStatus: 200 (expected: 400 to 599)");
        assertThatThrownBy(() -> ServicePolicy.builder().attemptTimeout(Duration.ZERO))
                .hasMessage("attemptTimeout: 0ms (expected: > 0)");
        assertThatThrownBy(() -> ServicePolicy.builder().timeout(DELAY.negated()))
                .hasMessage("timeout: -0.01s (expected: > 0)");
        assertThatThrownBy(() -> builder.backoff(DELAY, Duration.ofMillis(9)))
                .hasMessage("max: 9ms (expected: base 10ms or more)");
        assertThatThrownBy(() -> builder.maxRetryAfter(DELAY.negated()))
                .hasMessage("maxRetryAfter: -0.01s (expected: 0 or more)");
    }
}
