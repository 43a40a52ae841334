package io.rollcall.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Fleet;
import io.rollcall.loadbalancer.policy.OutlierDetection;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Test;

/** Tests how a hash strategy distinguishes a tenant's quota from overload if the rejected calls are not retried. */
class KeyQuotaTest {
    private static final String REDUCED_SHARE = "i0 gets";

    private SimulatedService service = new SimulatedService(3, "ring-hash");

    @Test
    void keepsShareIfOneOfSeveralKeysIsRejected() {
        sendCalls(30, call -> "tenant-" + call % 2, call -> call % 2 == 0);

        assertThat(service.explanation()).doesNotContain(REDUCED_SHARE);
    }

    @Test
    void keepsShareIfQuotaOfOnlyKeyLetsSomeCallsThrough() {
        sendCalls(30, call -> "tenant", call -> call % 100 != 0);

        assertThat(service.explanation()).doesNotContain(REDUCED_SHARE);
    }

    @Test
    void detectsQuotaWithoutOutlierDetection() {
        service = new SimulatedService(
                3, ServicePolicy.builder().strategy("ring-hash").outlierDetection(OutlierDetection.disabled()));

        sendCalls(30, call -> "tenant-" + call % 2, call -> call % 2 == 0);

        assertThat(service.explanation()).doesNotContain(REDUCED_SHARE);
    }

    @Test
    void lowersShareIfInstanceAcceptsNothingForTenSeconds() {
        sendCalls(9, call -> "tenant", call -> call > 0);
        assertThat(service.explanation()).doesNotContain(REDUCED_SHARE);

        sendCalls(3, call -> "tenant", call -> true);
        assertThat(service.explanation()).contains(REDUCED_SHARE);
    }

    @Test
    void lowersShareIfInstanceRejectsAllOfItsFewKeys() {
        sendCalls(30, call -> "tenant-" + service.random.nextInt(4), call -> call % 3 != 0);

        assertThat(service.explanation()).contains(REDUCED_SHARE);
    }

    @Test
    void ignoresKeysWithoutHashStrategy() {
        service = new SimulatedService(3, "round-robin");

        sendCalls(30, call -> "tenant", call -> call % 2 == 0);

        assertThat(service.explanation()).contains(REDUCED_SHARE);
    }

    /** Sends 50 calls per second to instance 0, and as many successful calls to instance 1. */
    private void sendCalls(int seconds, IntFunction<String> key, IntPredicate isRejected) {
        for (int call = 0; call < 50 * seconds; call++) {
            RequestContext request = RequestContext.keyed(key.apply(call));
            service.balancer
                    .select(request, Fleet.instance("i0").build())
                    .orElseThrow()
                    .complete(isRejected.test(call) ? Outcome.OVERLOADED : Outcome.SUCCESS);
            service.call(1, 1, 0.02, Outcome.SUCCESS);
        }
    }
}
