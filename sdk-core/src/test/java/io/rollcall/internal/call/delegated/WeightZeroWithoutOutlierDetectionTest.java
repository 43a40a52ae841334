package io.rollcall.internal.call.delegated;

import static io.rollcall.loadbalancer.route.Subset.version;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.loadbalancer.policy.OutlierDetection;
import io.rollcall.loadbalancer.route.Route;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Without outlier detection, nothing notices that a version fails every call. The route must name its standby. */
class WeightZeroWithoutOutlierDetectionTest extends DelegatedCallFixture {
    private static final Route ROLLED_BACK =
            Route.split().add(100, version("1.x")).add(0, version("2.x"));

    @Test
    void errorResponseSendsNoRetryToRolledBackVersion() throws IOException {
        DelegatedCall call = startCall(ROLLED_BACK);

        assertThat(call.decideRetry(failFirstAttempt(call)).next()).isNull();
    }

    @Test
    void orElseLetsVersionWithWeightZeroTakeRetries() throws IOException {
        DelegatedCall call = startCall(ROLLED_BACK.orElse(version("2.x")));

        assertThat(nextAttempt(call, failFirstAttempt(call)).instance().id()).isEqualTo("canary");
    }

    private DelegatedCall startCall(Route route) {
        balancer.update(List.of(
                instance("stable", 1).toBuilder().version("1.0.0").build(),
                instance("canary", 2).toBuilder().version("2.0.0").build()));
        setPolicy(policy -> policy.route(route).outlierDetection(OutlierDetection.disabled()));
        return call();
    }

    private static DelegatedAttempt failFirstAttempt(DelegatedCall call) throws IOException {
        DelegatedAttempt attempt = call.startFirstAttempt();
        attempt.responded(503, header -> null);
        return attempt;
    }
}
