package io.rollcall.grpc;

import static io.rollcall.grpc.GreeterServer.greet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientStreamTracer;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.ServerBuilder;
import io.grpc.ServerTransportFilter;
import io.grpc.stub.ClientCalls;
import io.rollcall.mock.net.TcpProxy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests connections that receive no data, because they are half-open or the server is slow. */
class UnresponsiveChannelTest {
    private final GreeterFleet fleet = new GreeterFleet();
    private final AtomicInteger connections = new AtomicInteger();
    private TcpProxy proxy = TcpProxy.to(new InetSocketAddress(InetAddress.getLoopbackAddress(), 1));
    private ManagedChannel channel = fleet.channel();

    @BeforeEach
    void start() throws IOException {
        ServerBuilder<?> builder = ServerBuilder.forPort(0).addTransportFilter(new ServerTransportFilter() {
            @Override
            public Attributes transportReady(Attributes attributes) {
                connections.incrementAndGet();
                return attributes;
            }
        });
        GreeterServer server = fleet.add(GreeterServer.start("a", builder)).onRequest("never", response -> {});
        proxy.close();
        proxy = TcpProxy.to(new InetSocketAddress(InetAddress.getLoopbackAddress(), server.port()));
        server.register(
                fleet.rollcall, instance -> instance.port(proxy.address().getPort()));
        fleet.rollcall.service("greeter").awaitInstances(1, Duration.ofMinutes(1));
        channel = fleet.channel();
        assertThat(greet(channel)).isEqualTo("a");
    }

    @AfterEach
    void close() {
        fleet.close();
        proxy.close();
    }

    @Test
    void reconnectsAfterTimeoutOnStalledConnection() {
        proxy.stallOpenConnections();

        await().ignoreExceptions().until(() -> greetWithin(1_000, "hello").equals("a"));

        assertThat(connections).hasValue(2);
    }

    @Test
    void reconnectsAfterOneSecondOfCancelledCalls() {
        proxy.stallOpenConnections();

        await().until(() -> {
            Future<String> call =
                    ClientCalls.futureUnaryCall(channel.newCall(GreeterServer.GREET, CallOptions.DEFAULT), "hello");
            try {
                return call.get(400, TimeUnit.MILLISECONDS).equals("a");
            } catch (TimeoutException e) {
                return !call.cancel(true);
            }
        });
    }

    /** Waiting for the usual 10 s between reconnects would lose about 100 calls each time. */
    @Test
    void reconnectsAgainIfNewConnectionStalls() {
        SentCalls sentCalls = new SentCalls();
        for (int i = 0; i < 3; i++) {
            int previousConnections = connections.get();
            proxy.stallOpenConnections();
            while (connections.get() == previousConnections) {
                CallOptions options = CallOptions.DEFAULT
                        .withDeadlineAfter(100, TimeUnit.MILLISECONDS)
                        .withStreamTracerFactory(sentCalls);
                catchThrowable(() -> ClientCalls.blockingUnaryCall(channel, GreeterServer.GREET, options, "hello"));
                assertThat(sentCalls.count).hasValueLessThan(50);
            }
            assertThat(greet(channel)).isEqualTo("a");
        }
    }

    @Test
    void keepsRunningStreamsWhenReconnecting() throws Exception {
        ChatStream conversation = ChatStream.open(channel);
        assertThat(conversation.sendAndReceive("hello")).isEqualTo("a");

        // On a busy machine, a deadline can pass before the call is sent, which causes no reconnect.
        await().until(() -> {
            assertThatThrownBy(() -> greetWithin(100, "never")).hasMessageContaining("DEADLINE_EXCEEDED");
            assertThat(greet(channel)).isEqualTo("a");
            return connections.get() > 1;
        });

        assertThat(conversation.sendAndReceive("still there?")).isEqualTo("a");
    }

    /** Each timeout looks like a call on a half-open connection. */
    @Test
    @Tag("extended")
    void limitsReconnectsIfServerIsOnlySlow() {
        for (int i = 0; i < 20; i++) {
            assertThatThrownBy(() -> greetWithin(50, "never")).hasMessageContaining("DEADLINE_EXCEEDED");
            assertThat(greet(channel)).isEqualTo("a");
        }

        assertThat(connections).hasValueLessThan(10);
    }

    private String greetWithin(long millis, String request) {
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(millis, TimeUnit.MILLISECONDS);
        return ClientCalls.blockingUnaryCall(channel, GreeterServer.GREET, options, request);
    }

    /** Counts calls, except those that expire while they wait for a connection. */
    private static final class SentCalls extends ClientStreamTracer.Factory {
        final AtomicInteger count = new AtomicInteger();

        @Override
        public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
            return new ClientStreamTracer() {
                @Override
                public void outboundHeaders() {
                    count.incrementAndGet();
                }
            };
        }
    }
}
