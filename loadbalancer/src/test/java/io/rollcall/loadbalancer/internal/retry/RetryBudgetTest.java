package io.rollcall.loadbalancer.internal.retry;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.loadbalancer.policy.RetryPolicy;
import io.rollcall.time.VirtualTime;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RetryBudgetTest {
    private final VirtualTime time = new VirtualTime();

    @Test
    void limitsRetriesToShareOfCalls() {
        RetryBudget budget = budget(0.2, 0);

        recordCalls(budget, 1_000);

        assertThat(acquireRetries(budget, 1_000)).isEqualTo(200);
    }

    @Test
    void alwaysAllowsMinimumRetriesPerSecond() {
        RetryBudget budget = budget(0.2, 3);

        for (int second = 0; second < 20; second++) {
            assertThat(acquireRetries(budget, 3)).isEqualTo(3);
            time.advance(Duration.ofSeconds(1));
        }
    }

    @Test
    void allowsThreeSecondsOfMinimumRetriesInOneSecond() {
        RetryBudget budget = budget(0.2, 3);

        assertThat(acquireRetries(budget, 1_000)).isEqualTo(9);
    }

    @Test
    void doesNotSpendTenSecondsOfBudgetInOneSecond() {
        RetryBudget budget = budget(0.2, 0);
        for (int second = 0; second < 10; second++) {
            recordCalls(budget, 100);
            time.advance(Duration.ofSeconds(1));
        }
        recordCalls(budget, 100);

        assertThat(acquireRetries(budget, 1_000)).isEqualTo(20);
    }

    @Test
    void allowsBurstFromAccumulatedBudget() {
        RetryBudget budget = budget(0.2, 3);
        recordCalls(budget, 10);

        assertThat(IntStream.range(0, 1_000).filter(i -> budget.acquire(true))).hasSize(30);
        assertThat(acquireRetries(budget, 1)).isZero();
    }

    @Test
    void ignoresOldCalls() {
        RetryBudget budget = budget(0.2, 0);
        recordCalls(budget, 1_000);

        time.advance(Duration.ofSeconds(9));
        assertThat(acquireRetries(budget, 1)).isEqualTo(1);
        time.advance(Duration.ofSeconds(1));
        assertThat(acquireRetries(budget, 1)).isZero();
    }

    private RetryBudget budget(double share, int minPerSecond) {
        RetryPolicy policy =
                RetryPolicy.builder().budget(share).minPerSecond(minPerSecond).build();
        return new RetryBudget(time, () -> policy);
    }

    private static void recordCalls(RetryBudget budget, int count) {
        for (int i = 0; i < count; i++) {
            budget.recordCall();
        }
    }

    private static int acquireRetries(RetryBudget budget, int requestedRetries) {
        int grantedRetries = 0;
        for (int i = 0; i < requestedRetries; i++) {
            grantedRetries += budget.acquire(false) ? 1 : 0;
        }
        return grantedRetries;
    }
}
