package io.rollcall.benchmarks.simulator.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.rollcall.call.CallRequest;
import io.rollcall.loadbalancer.policy.Hedging;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CallerTest {
    private static final long MILLISECOND = 1_000_000;
    private static final Transport HANGING = (instance, reply) -> {};

    private final Cluster cluster = new Cluster(1).addServers(5, 1, random -> 0);
    private final Simulation simulation = cluster.simulation();
    private final ServicePolicy.Builder policy = ServicePolicy.builder();
    private final List<Long> sentAtMillis = new ArrayList<>();

    @Test
    void backsOffBetweenRetries() {
        assertThat(call("GET", respondAfter(0, 503), respondAfter(0, 503), respondAfter(0, 200)))
                .hasValue(200);

        assertThat(sentAtMillis.get(1)).isBetween(12L, 25L);
        assertThat(sentAtMillis.get(2) - sentAtMillis.get(1)).isBetween(25L, 50L);
    }

    @Test
    void retriesPostAfterRefusedConnectionsBeyondAttemptLimit() {
        Transport deadServer = (instance, reply) -> simulation.schedule(MILLISECOND, reply::refuseConnection);

        assertThat(call("POST", deadServer, deadServer, deadServer, deadServer, respondAfter(1, 200)))
                .hasValue(200);
    }

    @Test
    void timesOutInVirtualTimeAndIgnoresLateResponse() {
        policy.attemptTimeout(Duration.ofMinutes(1));

        assertThat(call("GET", respondAfter(90_000, 200), HANGING, HANGING)).isEmpty();
        assertThat(sentAtMillis).containsExactly(0L, 60_000L, 120_000L);
    }

    @ParameterizedTest
    @CsvSource({"GET, 500, 204, 204, 2", "GET, 500, 503, 200, 2", "GET, 50, 204, 200, 1", "POST, 500, 204, 200, 1"})
    void hedgesOnlySlowIdempotentCall(String method, int firstMillis, int hedgeStatus, int result, int attempts) {
        policy.hedging(Hedging.after(Duration.ofMillis(100)));

        assertThat(call(method, respondAfter(firstMillis, 200), respondAfter(1, hedgeStatus)))
                .hasValue(result);
        assertThat(sentAtMillis).hasSize(attempts);
    }

    /** Three timeouts of one call start the throttle. */
    @Test
    void reportsTimeoutOfHedgeToThrottle() {
        policy.hedging(Hedging.after(Duration.ofMillis(100))).attemptTimeout(Duration.ofSeconds(1));
        policy.retry(retry -> retry.attempts(5));

        assertThat(call("GET", HANGING, HANGING, HANGING, HANGING, HANGING)).isEmpty();
        assertThat(sentAtMillis).containsExactly(0L, 100L, 1_000L);
    }

    @Test
    void stopsSimulationIfServerCodeThrows() {
        Transport faultyServer = (instance, reply) -> {
            throw new ArithmeticException();
        };

        assertThatIllegalStateException()
                .isThrownBy(() -> call("GET", faultyServer))
                .withCauseInstanceOf(ArithmeticException.class);
    }

    private Transport respondAfter(int millis, int status) {
        return (instance, reply) -> simulation.schedule(millis * MILLISECOND, () -> reply.respond(status));
    }

    /** Runs one call, whose attempts use the given transports in order. */
    private OptionalInt call(String method, Transport... attempts) {
        cluster.addClient(policy.build());
        Transport transport = (instance, reply) -> {
            attempts[sentAtMillis.size()].send(instance, reply);
            sentAtMillis.add(simulation.currentTimeMillis());
        };
        List<OptionalInt> results = new ArrayList<>();
        cluster.clients().get(0).call(CallRequest.http(method, "/"), transport, results::add);
        simulation.run();
        assertThat(results).hasSize(1);
        return results.get(0);
    }
}
