package io.rollcall.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.TlsChannelCredentials;
import io.grpc.TlsServerCredentials;
import java.io.IOException;
import java.time.Duration;
import okhttp3.tls.HandshakeCertificates;
import okhttp3.tls.HeldCertificate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@Isolated("reads what the process prints")
@ExtendWith(OutputCaptureExtension.class)
class PlaintextWarningTest {
    private static final String WARNING = "A gRPC channel to greeter does not use TLS";

    @Test
    void callToServiceThatIsListedByNameFails() throws IOException {
        try (GreeterFleet fleet = new GreeterFleet(builder -> builder.secureServices("GREETER"))) {
            fleet.startServer("a");

            assertThatThrownBy(() -> GreeterServer.greet(fleet.channel()))
                    .hasMessageStartingWith("UNAUTHENTICATED: The channel to greeter uses plaintext");
        }
    }

    @Test
    void warnsOnceIfAllServicesAreSecure(CapturedOutput output) throws IOException {
        try (GreeterFleet fleet = new GreeterFleet(builder -> builder.secureServices("*"))) {
            fleet.startServer("a");
            GreeterServer.greet(fleet.channel());
            GreeterServer.greet(fleet.channel());
        }

        assertThat(output.getAll()).containsOnlyOnce(WARNING);
    }

    /** An instance can serve HTTPS on its main port, and plaintext gRPC on another port. */
    @Test
    void doesNotWarnIfOnlyTheRegistrySaysSecure(CapturedOutput output) throws IOException {
        try (GreeterFleet fleet = new GreeterFleet()) {
            fleet.startServer("a", instance -> instance.secure(true));
            GreeterServer.greet(fleet.channel());
        }

        assertThat(output.getAll()).doesNotContain(WARNING);
    }

    @Test
    void doesNotWarnForChannelWithTls(CapturedOutput output) throws IOException {
        HeldCertificate certificate = new HeldCertificate.Builder()
                .addSubjectAlternativeName("greeter")
                .build();
        HandshakeCertificates tls = new HandshakeCertificates.Builder()
                .heldCertificate(certificate)
                .addTrustedCertificate(certificate.certificate())
                .build();
        var serverTls =
                TlsServerCredentials.newBuilder().keyManager(tls.keyManager()).build();
        var channelTls = TlsChannelCredentials.newBuilder()
                .trustManager(tls.trustManager())
                .build();

        try (GreeterFleet fleet = new GreeterFleet(builder -> builder.secureServices("greeter"))) {
            fleet.add(GreeterServer.start("a", Grpc.newServerBuilderForPort(0, serverTls)))
                    .register(fleet.rollcall);
            fleet.rollcall.service("greeter").awaitInstances(1, Duration.ofMinutes(1));
            ManagedChannel channel = RollcallGrpc.balance(
                            Grpc.newChannelBuilder("rollcall:///greeter", channelTls), fleet.rollcall)
                    .build();
            try {
                GreeterServer.greet(channel);
            } finally {
                channel.shutdownNow();
            }
        }

        assertThat(output.getAll()).doesNotContain(WARNING);
    }
}
