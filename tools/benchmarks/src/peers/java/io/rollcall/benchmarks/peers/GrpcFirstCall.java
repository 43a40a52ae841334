package io.rollcall.benchmarks.peers;

import static io.rollcall.benchmarks.experiment.MeasuredValue.atMost;
import static io.rollcall.benchmarks.experiment.MeasuredValue.reported;

import com.sun.management.OperatingSystemMXBean;
import io.grpc.CallOptions;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerCredentials;
import io.grpc.ServerServiceDefinition;
import io.grpc.TlsChannelCredentials;
import io.grpc.TlsServerCredentials;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.rollcall.Rollcall;
import io.rollcall.benchmarks.experiment.MeasuredValue;
import io.rollcall.benchmarks.machine.Delay;
import io.rollcall.benchmarks.machine.Samples;
import io.rollcall.grpc.RollcallGrpc;
import io.rollcall.time.TimeSource;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import okhttp3.tls.HandshakeCertificates;
import okhttp3.tls.HeldCertificate;

/**
 * Measures one call on a new channel to 200 instances with TLS. Each instance is a relay that delays the handshake, and
 * forwards to one server. The caller, the relays and the server share this process and its CPU time.
 */
final class GrpcFirstCall {
    private static final int INSTANCES = 200;
    private static final Duration HANDSHAKE_DELAY = Duration.ofMillis(30);
    /** The time after the response in which the handshakes that the call has caused complete. */
    private static final Duration SETTLING_TIME = Duration.ofSeconds(1);

    private static final int WARM_UP_CHANNELS = 5;
    private static final int CHANNELS = 9;
    private static final OperatingSystemMXBean SYSTEM =
            ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);

    private final TimeSource time = TimeSource.system();
    private final ExecutorService relayThreads = Executors.newCachedThreadPool();
    private final List<ServerSocket> relays = new ArrayList<>();
    private final AtomicInteger connections = new AtomicInteger();
    private final HeldCertificate certificate = new HeldCertificate.Builder()
            .addSubjectAlternativeName(GreeterProcess.SERVICE)
            .build();
    private final HandshakeCertificates certificates = new HandshakeCertificates.Builder()
            .heldCertificate(certificate)
            .addTrustedCertificate(certificate.certificate())
            .build();

    /** The samples of one policy, one per channel. */
    private record Cost(Samples connections, Samples cpuTime, Samples latency) {
        Cost() {
            this(new Samples(), new Samples(), new Samples());
        }
    }

    private GrpcFirstCall() {}

    static List<MeasuredValue> measure() throws IOException, InterruptedException {
        return new GrpcFirstCall().comparePolicies();
    }

    private List<MeasuredValue> comparePolicies() throws IOException, InterruptedException {
        Server server = startServer();
        Cost baseline = new Cost();
        Cost cost = new Cost();
        try (Rollcall rollcall = Rollcall.connect(startRelays(server.getPort()))) {
            for (int i = -WARM_UP_CHANNELS; i < CHANNELS; i++) {
                measureChannel(rollcall, "round_robin", i < 0 ? new Cost() : baseline);
                measureChannel(rollcall, RollcallGrpc.POLICY, i < 0 ? new Cost() : cost);
            }
        } finally {
            server.shutdownNow();
            relayThreads.shutdownNow();
            for (ServerSocket relay : relays) {
                relay.close();
            }
        }
        return List.of(
                atMost(3, "first call: connections", cost.connections.percentile(0.5), ""),
                reported("first call: connections of round_robin", baseline.connections.percentile(0.5), ""),
                reported("first call: CPU time, vs. round_robin", cost.cpuTime.millis(0.5), "ms")
                        .withBaseline(baseline.cpuTime.millis(0.5))
                        .atMost(0.2),
                reported("first call: latency, vs. round_robin", cost.latency.millis(0.5), "ms")
                        .withBaseline(baseline.latency.millis(0.5)));
    }

    private void measureChannel(Rollcall rollcall, String policy, Cost cost) throws InterruptedException {
        ChannelCredentials credentials = TlsChannelCredentials.newBuilder()
                .trustManager(certificates.trustManager())
                .build();
        String target = RollcallGrpc.SCHEME + ":///" + GreeterProcess.SERVICE;
        ManagedChannel channel = RollcallGrpc.balance(Grpc.newChannelBuilder(target, credentials), rollcall)
                .defaultLoadBalancingPolicy(policy)
                .build();
        connections.set(0);
        long startCpuNanos = SYSTEM.getProcessCpuTime();
        long startNanos = time.nanoTime();
        ClientCalls.blockingUnaryCall(channel, GreeterProcess.GREET, CallOptions.DEFAULT, "hello");
        cost.latency.add(time.nanoTime() - startNanos);
        Delay.sleep(SETTLING_TIME);
        cost.cpuTime.add(SYSTEM.getProcessCpuTime() - startCpuNanos);
        cost.connections.add(connections.get());
        channel.shutdownNow();
        Delay.sleep(SETTLING_TIME.dividedBy(2)); // Closing the connections must not count for the next channel.
    }

    private Server startServer() throws IOException {
        ServerCredentials credentials = TlsServerCredentials.newBuilder()
                .keyManager(certificates.keyManager())
                .build();
        return Grpc.newServerBuilderForPort(0, credentials)
                .addService(ServerServiceDefinition.builder("greeter.Greeter")
                        .addMethod(GreeterProcess.GREET, ServerCalls.asyncUnaryCall((request, response) -> {
                            response.onNext(request);
                            response.onCompleted();
                        }))
                        .build())
                .build()
                .start();
    }

    /** Returns the URL of a registry that lists the relays. */
    private String startRelays(int serverPort) throws IOException {
        StringJoiner addresses = new StringJoiner(",");
        for (int i = 0; i < INSTANCES; i++) {
            ServerSocket relay = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
            relays.add(relay);
            addresses.add("127.0.0.1:" + relay.getLocalPort());
            relayThreads.submit(() -> {
                while (true) { // Closing the relay ends this loop with an exception.
                    Socket client = relay.accept();
                    connections.incrementAndGet();
                    relayThreads.submit(() -> forwardConnection(client, serverPort));
                }
            });
        }
        return "static:" + GreeterProcess.SERVICE + "=" + addresses;
    }

    private long forwardConnection(Socket client, int serverPort) throws IOException, InterruptedException {
        Delay.sleep(HANDSHAKE_DELAY);
        Socket server = new Socket("127.0.0.1", serverPort);
        relayThreads.submit(() -> copyBytes(client, server));
        return copyBytes(server, client);
    }

    private static long copyBytes(Socket source, Socket target) throws IOException {
        try (target) {
            target.setTcpNoDelay(true);
            return source.getInputStream().transferTo(target.getOutputStream());
        }
    }
}
