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
    private int clockReads;
    private final LoadBalancer balancer = LoadBalancer.builder(Fleet.SERVICE)
            .randomness(Randomness.seeded(1))
            .clock(new TimeSource() {
                @Override
                public long nanoTime() {
                    clockReads++;
                    return nanos;
                }

                @Override
                public long currentTimeMillis() {
                    return nanos / 1_000_000;
                }
            })
            .build();

    /** Makes 20 calls per second. */
    private void makeCalls(int calls, Consumer<Selection> firstInstanceAction) {
        for (int call = 0; call < calls; call++) {
            nanos += Duration.ofMillis(50).toNanos();
            Selection selection = balancer.select(RequestContext.empty());
            if (selection.instance().id().equals("i0")) {
                firstInstanceAction.accept(selection);
            }
            nanos += Duration.ofMillis(1).toNanos();
            selection.succeeded();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 300})
    void restoresInstanceThatRefusedConnection(int size) {
        balancer.update(Fleet.of(size));
        makeCalls(20 * size, call -> call.complete(Outcome.CONNECTION_REFUSED));
        makeCalls(2_000, Selection::succeeded);

        assertThat(Balancers.shares(balancer, 100 * size).get("i0")).isBetween(50, 150);
    }

    @Test
    void restoresEjectedInstance() {
        balancer.update(Fleet.of(3));
        makeCalls(200, Selection::failed);
        nanos += Duration.ofHours(1).toNanos();

        assertThat(Balancers.shares(balancer, 300).get("i0")).isBetween(50, 150);
    }

    @Test
    void startsNewInstanceWithFewCalls() {
        balancer.update(Fleet.of(3).subList(1, 3));
        makeCalls(1_000, Selection::succeeded);
        balancer.update(Fleet.of(3));
        int[] newInstanceCalls = {0};
        makeCalls(20, selection -> newInstanceCalls[0]++);

        assertThat(newInstanceCalls[0]).isLessThan(3);
    }

    @Test
    void raisesNewInstanceToFullShare() {
        balancer.update(Fleet.of(2));
        makeCalls(100, Selection::succeeded);
        balancer.update(Fleet.of(3));
        makeCalls(2_000, Selection::succeeded);

        assertThat(Balancers.shares(balancer, 300).get("i2")).isBetween(50, 150);
    }

    @Test
    void readsClockOnlyWhileInstanceIsExcluded() {
        balancer.update(Fleet.of(3));
        clockReads = 0;
        balancer.choose();
        assertThat(clockReads).isZero();

        makeCalls(10, call -> call.complete(Outcome.CONNECTION_REFUSED));
        clockReads = 0;
        balancer.choose();
        assertThat(clockReads).isEqualTo(1);
    }

    @Test
    void rampsUpToFullShare() {
        balancer.setPolicy(ServicePolicy.builder()
                .slowStart(SlowStart.over(Duration.ofSeconds(60)))
                .build());
        balancer.update(Fleet.of(2).subList(1, 2));
        makeCalls(100, Selection::succeeded);
        balancer.update(Fleet.of(2));
        makeCalls(2_000, Selection::succeeded);

        assertThat(Balancers.shares(balancer, 300).get("i0")).isBetween(100, 200);
    }

    @Test
    void restoresShareOfOverloadedInstance() {
        balancer.update(Fleet.of(3));
        makeCalls(200, selection -> selection.complete(Outcome.OVERLOADED));
        makeCalls(4_000, Selection::succeeded);

        assertThat(Balancers.shares(balancer, 300).get("i0")).isBetween(50, 150);
    }

    @Test
    void expiresReportedLoad() {
        balancer.update(Fleet.of(3));
        makeCalls(20, selection -> selection.reportLoad(1_000));
        for (int call = 0; call < 100; call++) {
            nanos += Duration.ofMillis(50).toNanos();
            Selection selection = balancer.select(RequestContext.empty());
            selection.reportLoad(1);
            selection.succeeded();
        }

        assertThat(Balancers.shares(balancer, 300).get("i0")).isBetween(50, 150);
    }

    @Test
    void triesSlowInstanceAgain() {
        balancer.setPolicy(
                ServicePolicy.builder().strategy(Strategies.peakEwma()).build());
        balancer.update(Fleet.of(3));
        makeCalls(20, selection -> nanos += Duration.ofSeconds(2).toNanos());
        makeCalls(4_000, Selection::succeeded);

        assertThat(Balancers.shares(balancer, 300).get("i0")).isGreaterThan(50);
    }

    @Test
    void ejectsInstanceThatOftenFails() {
        balancer.update(Fleet.of(3));
        int[] calls = {0};
        makeCalls(600, selection -> selection.complete(++calls[0] % 3 == 0 ? Outcome.SUCCESS : Outcome.SERVER_ERROR));

        assertThat(calls[0]).isLessThan(150);
    }
}
