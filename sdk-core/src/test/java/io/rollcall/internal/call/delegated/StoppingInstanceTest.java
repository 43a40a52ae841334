package io.rollcall.internal.call.delegated;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.call.CallRequest;
import io.rollcall.http.RollcallHeaders;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StoppingInstanceTest extends DelegatedCallFixture {
    @Test
    void isAvoidedDuringItsDrainButNotAfterRestartOnSamePort() throws IOException {
        try (ServerSocket restarted = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            balancer.update(
                    List.of(instance("u-1", restarted.getLocalPort()), instance("u-2", restarted.getLocalPort())));
            announceShutdown(call());

            assertThat(countEligibleAfter(Duration.ofSeconds(7))).isEqualTo(1);
            assertThat(countEligibleAfter(Duration.ofSeconds(2))).isEqualTo(2);
        }
    }

    /** Such a server can still have idle connections, which it no longer reads. */
    @Test
    void staysAvoidedWhileItRefusesConnections() throws IOException {
        announceShutdown(call());

        for (int second = 1; second <= 40; second++) {
            assertThat(countEligibleAfter(Duration.ofSeconds(1))).isEqualTo(2);
        }
    }

    /** A client with its own DNS or a proxy can reach an instance that the probe cannot reach. */
    @Test
    void returnsEvenIfNoProbeConnects() throws IOException {
        announceShutdown(call());

        assertThat(countEligibleAfter(Duration.ofSeconds(50))).isEqualTo(3);
    }

    /** The shared instances must not get the lane's calls after that instance has restarted. */
    @Test
    void keepsItsCallsIfItIsAloneInItsLane() throws IOException {
        RequestContext.Attributes lane = RequestContext.of("x-lane", "pr-1");
        ServiceInstance preview = instance("preview", UNUSED_PORT).toBuilder()
                .metadata("lane", "pr-1")
                .build();
        balancer.update(List.of(preview, instance("shared", UNUSED_PORT)));
        setPolicy(policy -> policy.laneHeader("x-lane"));

        announceShutdown(new DelegatedCall(balancer, new CallRequest.Simple("get", lane, true, false), environment()));
        time.advance(Duration.ofSeconds(9));

        assertThat(balancer.choose(lane)).isEqualTo(preview);
    }

    private static void announceShutdown(DelegatedCall call) throws IOException {
        DelegatedAttempt attempt = call.startFirstAttempt();
        String generation = Long.toString(attempt.instance().generation());
        attempt.responded(200, Map.of(RollcallHeaders.STOPPING, generation)::get);
        attempt.close();
    }

    private int countEligibleAfter(Duration duration) {
        time.advance(duration);
        balancer.tick();
        return balancer.eligibleInstances(RequestContext.empty()).size();
    }
}
