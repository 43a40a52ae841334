package io.rollcall.grpc;

import static io.rollcall.grpc.GreeterServer.greet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a channel to a service whose instances are all down, but still listed. */
class OutageTest {
    private final GreeterFleet fleet = new GreeterFleet();

    @AfterEach
    void close() {
        fleet.close();
    }

    /** gRPC reports a normal close without a cause, like a failed health check. A reset usually has a cause. */
    @ParameterizedTest(name = "connections are reset: {0}")
    @ValueSource(booleans = {true, false})
    void failsCallsWhileReconnecting(boolean reset) throws IOException {
        try (ServerSocket server = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"))) {
            server.setSoTimeout(60_000);
            // Probes use the main port, so only the channel connects to this socket.
            fleet.startServer("a", instance -> instance.port("grpc", server.getLocalPort()));
            ManagedChannel channel = fleet.channel();
            Future<String> firstCall = startCall(channel, CallOptions.DEFAULT);
            failConnection(server.accept(), reset);
            assertUnavailable(firstCall);

            for (int reconnects = 0; reconnects < 2; reconnects++) {
                Socket pendingConnection = server.accept();
                assertUnavailable(startCall(channel, CallOptions.DEFAULT));
                failConnection(pendingConnection, reset);
            }
        }
    }

    @Test
    void stopsReconnectingWithoutCallsAndLetsNextCallWait() throws IOException {
        GreeterServer killedServer = fleet.startServer("a");
        killedServer.close();
        ManagedChannel channel = fleet.channel();
        assertUnavailable(startCall(channel, CallOptions.DEFAULT));

        await().until(() -> channel.getState(false) == ConnectivityState.IDLE);
        fleet.add(killedServer.restartAs("a again"));

        assertThat(greet(channel)).isEqualTo("a again");
    }

    @Test
    void completesWaitForReadyCallAfterOutage() throws Exception {
        GreeterServer killedServer = fleet.startServer("a");
        killedServer.close();
        ManagedChannel channel = fleet.channel();
        Future<String> waitingCall = startCall(channel, CallOptions.DEFAULT.withWaitForReady());
        assertUnavailable(startCall(channel, CallOptions.DEFAULT));

        fleet.add(killedServer.restartAs("a again"));

        assertThat(waitingCall.get()).isEqualTo("a again");
    }

    private static Future<String> startCall(ManagedChannel channel, CallOptions options) {
        return ClientCalls.futureUnaryCall(
                channel.newCall(GreeterServer.GREET, options.withDeadlineAfter(1, TimeUnit.MINUTES)), "hello");
    }

    private static void assertUnavailable(Future<String> call) {
        assertThatThrownBy(call::get).hasMessageContaining("StatusRuntimeException: UNAVAILABLE");
    }

    private static void failConnection(Socket connection, boolean reset) throws IOException {
        try (connection) {
            if (reset) {
                connection.setSoLinger(true, 0);
            } else {
                connection.shutdownOutput();
                connection.getInputStream().readAllBytes();
            }
        }
    }
}
