package io.rollcall.grpc;

import static io.rollcall.grpc.GreeterServer.greet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.NameResolverRegistry;
import io.grpc.TlsChannelCredentials;
import io.grpc.TlsServerCredentials;
import io.rollcall.model.ServiceInstance;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import okhttp3.tls.HeldCertificate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how a channel resolves {@code rollcall:///greeter}. */
class TargetTest {
    private final GreeterFleet fleet = new GreeterFleet();
    private int instances;

    @AfterEach
    void close() {
        fleet.close();
    }

    @Test
    void ignoresChannelsWithOtherSchemes() {
        assertThat(NameResolverRegistry.getDefaultRegistry().getDefaultScheme()).isEqualTo("dns");
    }

    @Test
    void rejectsInvalidTarget() {
        assertThatIllegalArgumentException()
                .isThrownBy(() ->
                        ManagedChannelBuilder.forTarget("rollcall:///greeter").build())
                .withMessageContaining("RollcallGrpc.channel(rollcall, \"greeter\")")
                .withMessageContaining("rollcall-spring-boot-starter");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> RollcallGrpc.balance(
                                ManagedChannelBuilder.forTarget("rollcall://greeter"), fleet.rollcall)
                        .build())
                .withMessageContaining("(expected: rollcall:///SERVICE)");
    }

    @Test
    void callsGrpcPortIfInstanceDeclaresOne() throws Exception {
        GreeterServer server = fleet.add(GreeterServer.start("a"));
        GreeterServer otherServer = fleet.add(GreeterServer.start("b"));
        fleet.rollcall.register(instance("a").port("grpc", server.port()).build());
        fleet.rollcall.register(instance("b")
                .metadata("gRPC_port", Integer.toString(otherServer.port()))
                .build());
        fleet.rollcall.register(instance("without").build());
        fleet.rollcall.service("greeter").awaitInstances(3, Duration.ofMinutes(1));

        GreeterFleet.callAll(fleet.channel(), "a", "b");
    }

    @Test
    @Tag("extended")
    void findsOnlyInstanceWithGrpcPortAmongMany() throws Exception {
        GreeterServer server = fleet.add(GreeterServer.start("a"));
        fleet.rollcall.register(instance("a").port("grpc", server.port()).build());
        for (int i = 0; i < 20; i++) {
            fleet.rollcall.register(instance("without-" + i).build());
        }
        fleet.rollcall.service("greeter").awaitInstances(21, Duration.ofMinutes(1));

        assertThat(GreeterFleet.call(fleet.channel(), 40)).containsOnlyKeys("a");
    }

    @Test
    void callsGrpcPrefixedServiceOfThirdPartyStarter() throws Exception {
        GreeterServer server = fleet.add(GreeterServer.start("a"));
        fleet.rollcall.register(instance("web").build());
        fleet.rollcall.register(ServiceInstance.named("grpc-greeter")
                .host("127.0.0.1")
                .port(server.port())
                .build());
        fleet.rollcall.service("grpc-greeter").awaitInstances(1, Duration.ofMinutes(1));

        assertThat(greet(fleet.channel())).isEqualTo("a");
    }

    /** Returns an instance whose main port does not serve gRPC. */
    private ServiceInstance.Builder instance(String id) {
        return ServiceInstance.named("greeter").id(id).host("127.0.0.1").port(++instances);
    }

    @Test
    void verifiesCertificateAgainstServiceOrTlsName() throws Exception {
        HeldCertificate certificate = new HeldCertificate.Builder()
                .addSubjectAlternativeName("greeter")
                .addSubjectAlternativeName("fleet.internal")
                .build();
        GreeterServer server = fleet.add(GreeterServer.start(
                "a",
                Grpc.newServerBuilderForPort(
                        0,
                        TlsServerCredentials.create(
                                stream(certificate.certificatePem()), stream(certificate.privateKeyPkcs8Pem())))));
        server.register(fleet.rollcall);
        fleet.rollcall.service("greeter").awaitInstances(1, Duration.ofMinutes(1));
        ManagedChannel channel = RollcallGrpc.balance(
                        Grpc.newChannelBuilder(
                                "rollcall:///greeter",
                                TlsChannelCredentials.newBuilder()
                                        .trustManager(stream(certificate.certificatePem()))
                                        .build()),
                        fleet.rollcall)
                .build();
        try {
            assertThat(greet(channel)).isEqualTo("a");

            fleet.rollcall.registrations().get(0).update(instance -> instance.metadata("tls.name", "fleet.internal"));
            await().untilAsserted(() -> assertThat(greet(channel)).isEqualTo("a"));

            fleet.rollcall.registrations().get(0).update(instance -> instance.metadata("tls.name", "another.internal"));
            await().untilAsserted(() -> assertThatThrownBy(() -> greet(channel)).hasMessageContaining("UNAVAILABLE"));
        } finally {
            channel.shutdownNow();
        }
    }

    private static InputStream stream(String pem) {
        return new ByteArrayInputStream(pem.getBytes(StandardCharsets.US_ASCII));
    }
}
