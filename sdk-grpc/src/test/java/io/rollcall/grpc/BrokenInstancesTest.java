package io.rollcall.grpc;

import static io.rollcall.grpc.GreeterServer.greet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.ClientCalls;
import io.rollcall.model.ServiceInstance;
import io.undertow.Undertow;
import io.undertow.UndertowOptions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Instances that are no gRPC servers, and registry entries that grpc-java cannot use. */
class BrokenInstancesTest {
    @AutoClose
    private final GreeterFleet fleet = new GreeterFleet();

    @ParameterizedTest
    @CsvSource({"500, SERVER_ERROR", "404, SERVER_ERROR", "503, CONNECTION_ERROR", "403, CANCELLED", "413, CANCELLED"})
    void reportsPlainHttpStatus(int status, String outcome) {
        Undertow server = Undertow.builder()
                .addHttpListener(0, "127.0.0.1")
                .setServerOption(UndertowOptions.ENABLE_HTTP2, true)
                .setHandler(exchange ->
                        exchange.setStatusCode(status).getResponseSender().send("error page"))
                .build();
        server.start();
        try {
            InetSocketAddress address =
                    (InetSocketAddress) server.getListenerInfo().getFirst().getAddress();
            fleet.rollcall.register(ServiceInstance.named("greeter")
                    .id("a")
                    .host("127.0.0.1")
                    .port(address.getPort())
                    .build());
            await().until(() -> !fleet.rollcall.service("greeter").instances().isEmpty());

            assertThatThrownBy(() -> greet(fleet.channel())).hasMessageContaining("HTTP status code " + status);

            await().untilAsserted(() -> assertThat(fleet.outcomes).contains("a " + outcome));
        } finally {
            server.stop();
        }
    }

    /** The server has no TLS, so each call fails. A broken channel would fail with INTERNAL instead. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                " ",
                "a b",
                "[",
                "a]",
                "a/b",
                "a@b@c",
                "a:b",
                "a:99999999999",
                "%",
                "*.example",
                "gr\u00fc\u00df"
            })
    void unusableTlsNameDoesNotBreakChannel(String name) throws IOException {
        fleet.startServer("a", instance -> instance.metadata("tls.name", name));
        ChannelCredentials tls = TlsChannelCredentials.create();
        ManagedChannel channel = RollcallGrpc.balance(
                        Grpc.newChannelBuilder("rollcall:///greeter", tls), fleet.rollcall)
                .build();
        try {
            CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.MINUTES);
            assertThatThrownBy(() -> ClientCalls.blockingUnaryCall(channel, GreeterServer.GREET, options, "hello"))
                    .isInstanceOfSatisfying(
                            StatusRuntimeException.class,
                            e -> assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE));
        } finally {
            channel.shutdownNow();
        }
        assertThat(greet(fleet.channel())).isEqualTo("a");
    }
}
