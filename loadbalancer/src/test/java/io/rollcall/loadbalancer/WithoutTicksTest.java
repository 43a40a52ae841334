package io.rollcall.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Balancers;
import io.rollcall.Fleet;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.policy.SlowStart;
import io.rollcall.loadbalancer.strategy.Strategies;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.rollcall.random.Randomness;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a standalone load balancer whose {@code tick} method is never called. */
class WithoutTicksTest {
    private long nanos;
    private int reads;
    private final LoadBalancer balancer = LoadBalancer.builder(Fleet.SERVICE)
            .randomness(Randomness.seeded(1))
            .clock(new TimeSource() {
                @Override
                public long nanoTime() {
                    reads++;
                    return nanos;
                }

                @Override
                public long currentTimeMillis() {
                    return nanos / 1_000_000;
                }
            })
            .build();

    /** Makes 20 calls per second. */
    private void call(int calls, Consumer<Selection> first) {
        for (int call = 0; call < calls; call++) {
            nanos += Duration.ofMillis(50).toNanos();
            Selection selection = balancer.select(RequestContext.empty());
            if (selection.instance().id().equals("i0")) {
                first.accept(selection);
            }
            nanos += Duration.ofMillis(1).toNanos();
            selection.succeeded();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 300})
    void anInstanceThatRefusedOnceReturns(int size) {
        balancer.update(Fleet.of(size));
        call(20 * size, call -> call.complete(Outcome.CONNECTION_REFUSED));
        call(2_000, Selection::succeeded);

        assertThat(Balancers.shares(balancer, 100 * size).get("i0")).isBetween(50, 150);
    }

    @Test
    void anEjectedInstanceReturns() {
        balancer.update(Fleet.of(3));
        call(200, Selection::failed);
        nanos += Duration.ofHours(1).toNanos();

        assertThat(Balancers.shares(balancer, 300).get("i0")).isBetween(50, 150);
    }

    @Test
    void startsNewInstanceWithFewCalls() {
        balancer.update(Fleet.of(3).subList(1, 3));
        call(1_000, Selection::succeeded);
        balancer.update(Fleet.of(3));
        int[] first = {0};
        call(20, fresh -> first[0]++);

        assertThat(first[0]).isLessThan(3);
    }

    @Test
    void aNewInstanceGetsItsShare() {
        balancer.update(Fleet.of(2));
        call(100, Selection::succeeded);
        balancer.update(Fleet.of(3));
        call(2_000, Selection::succeeded);

        assertThat(Balancers.shares(balancer, 300).get("i2")).isBetween(50, 150);
    }

    @Test
    void readsClockOnlyWhileInstanceIsExcluded() {
        balancer.update(Fleet.of(3));
        reads = 0;
        balancer.choose();
        assertThat(reads).isZero();

        call(10, call -> call.complete(Outcome.CONNECTION_REFUSED));
        reads = 0;
        balancer.choose();
        assertThat(reads).isEqualTo(1);
    }

    @Test
    void rampsUpToFullShare() {
        balancer.setPolicy(ServicePolicy.builder()
                .slowStart(SlowStart.over(Duration.ofSeconds(60)))
                .build());
        balancer.update(Fleet.of(2).subList(1, 2));
        call(100, Selection::succeeded);
        balancer.update(Fleet.of(2));
        call(2_000, Selection::succeeded);

        assertThat(Balancers.shares(balancer, 300).get("i0")).isBetween(100, 200);
    }

    @Test
    void restoresShareOfOverloadedInstance() {
        balancer.update(Fleet.of(3));
        call(200, full -> full.complete(Outcome.OVERLOADED));
        call(4_000, Selection::succeeded);

        assertThat(Balancers.shares(balancer, 300).get("i0")).isBetween(50, 150);
    }

    @Test
    void expiresReportedLoad() {
        balancer.update(Fleet.of(3));
        call(20, full -> full.reportLoad(1_000));
        for (int call = 0; call < 100; call++) {
            nanos += Duration.ofMillis(50).toNanos();
            Selection other = balancer.select(RequestContext.empty());
            other.reportLoad(1);
            other.succeeded();
        }

        assertThat(Balancers.shares(balancer, 300).get("i0")).isBetween(50, 150);
    }

    @Test
    void aSlowInstanceIsTriedAgain() {
        balancer.setPolicy(
                ServicePolicy.builder().strategy(Strategies.peakEwma()).build());
        balancer.update(Fleet.of(3));
        call(20, slow -> nanos += Duration.ofSeconds(2).toNanos());
        call(4_000, Selection::succeeded);

        assertThat(Balancers.shares(balancer, 300).get("i0")).isGreaterThan(50);
    }

    @Test
    void anInstanceThatOftenFailsIsEjected() {
        balancer.update(Fleet.of(3));
        int[] calls = {0};
        call(600, failing -> failing.complete(++calls[0] % 3 == 0 ? Outcome.SUCCESS : Outcome.SERVER_ERROR));

        assertThat(calls[0]).isLessThan(150);
    }
}
