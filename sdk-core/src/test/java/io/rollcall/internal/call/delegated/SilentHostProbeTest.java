package io.rollcall.internal.call.delegated;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.call.AttemptFailure;
import io.rollcall.event.CallAttemptEvent;
import io.rollcall.event.CallAttemptEvent.Kind;
import io.rollcall.internal.call.OutcomeReporter;
import io.rollcall.internal.call.shared.CallEnvironment;
import io.rollcall.internal.call.shared.Probe;
import io.rollcall.loadbalancer.Selection;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NoRouteToHostException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import okhttp3.Dns;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SilentHostProbeTest extends DelegatedCallFixture {
    @Test
    void waitingCallsProbeTheirInstanceAtMostOncePerSecond() throws IOException {
        setInstanceCount(1);
        AtomicInteger probes = new AtomicInteger();
        CallEnvironment environment = environment(probe -> {
            probes.incrementAndGet();
            probe.run();
        });

        for (int i = 0; i < 20; i++) {
            call(environment).startFirstAttempt().isSilent().join();
            time.advance(Duration.ofMillis(100));
        }

        assertThat(probes).hasValue(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlySuccessfulAbortCountsAsMove(boolean isAborted) throws IOException {
        try (ServerSocket server = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            balancer.update(List.of(instance("u-1", server.getLocalPort()), instance("u-2", server.getLocalPort())));
            DelegatedAttempt attempt = call().startFirstAttempt();

            attempt.moveIfPossible(() -> isAborted).join();
            attempt.markUnconnected();
            fail(attempt, AttemptFailure.TIMEOUT);

            assertThat(attempt.result().isConnectFailure()).isEqualTo(isAborted);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void probeEjectsInstanceOnlyIfCallerHadSocket(boolean hasSocket) {
        Selection selection = balancer.select(RequestContext.empty());
        OutcomeReporter reporter = call().state().startAttempt(selection, Kind.FIRST, null);
        SocketException failure = hasSocket ? new NoRouteToHostException() : new SocketException("Too many open files");
        Supplier<Socket> sockets = () -> new Socket() {
            @Override
            public void connect(SocketAddress address, int timeout) throws SocketException {
                throw failure;
            }
        };

        reporter.reportLostConnection(
                new Probe(selection.instance(), environment().config().networks(), Dns.SYSTEM, sockets, 1_000),
                new SocketException("Connection reset"));

        assertThat(attempts)
                .extracting(CallAttemptEvent::outcome)
                .containsExactly(hasSocket ? Outcome.UNREACHABLE : Outcome.CANCELLED);
    }
}
