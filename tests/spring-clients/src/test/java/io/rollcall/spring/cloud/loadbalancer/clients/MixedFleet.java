package io.rollcall.spring.cloud.loadbalancer.clients;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.ServerCalls;
import io.rollcall.call.Deadline;
import io.rollcall.mock.instance.RegisteredStatus;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.testing.HttpInstance;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** A stable, a canary, a staging and a draining instance, which respond with their ids over HTTP or gRPC. */
final class MixedFleet implements AutoCloseable {
    static final String SERVICE = "users-mixed";
    /** A second name of the stable instance, so that a short timeout applies only to the call under test. */
    static final String SHORT_TIMEOUT_SERVICE = "users-short-timeout";
    /** A service with the stable instance in the shard "a", and the canary in the shard "b". */
    static final String SHARDED_SERVICE = "users-sharded";

    static final String SHARD_HEADER = "x-shard";

    /** A request for this path gets no response until the fleet is closed. */
    static final String HANGING_PATH = "/hang";

    /** A request for this path gets a retryable error. */
    static final String FAILING_PATH = "/fail";

    /** A server with this id responds to every request with a retryable error. */
    static final String FAILING_ID = "failing";

    static final Map<String, ?> GRPC_RETRIES = Map.of(
            "methodConfig",
            List.of(Map.of(
                    "name",
                    List.of(Map.of()),
                    "retryPolicy",
                    Map.of(
                            "maxAttempts",
                            3.0,
                            "initialBackoff",
                            "0.01s",
                            "maxBackoff",
                            "0.01s",
                            "backoffMultiplier",
                            1.0,
                            "retryableStatusCodes",
                            List.of("UNAVAILABLE")))));

    private static final MethodDescriptor<String, String> GET = MethodDescriptor.newBuilder(
                    new StringMarshaller(), new StringMarshaller())
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("Users/Get")
            .build();

    final List<RegistrationRequest> callableInstances;
    final List<RegistrationRequest> excludedInstances;
    /** The ids of the instances that have received a request for {@link #FAILING_PATH}. */
    final List<String> failingRequests = new CopyOnWriteArrayList<>();

    /** The timeout that each request has announced, in milliseconds, or -1. */
    final List<Long> announcedTimeouts = new CopyOnWriteArrayList<>();

    final AtomicInteger hangingRequests = new AtomicInteger();

    private final boolean usesGrpc;
    private final List<Runnable> stopActions = new ArrayList<>();
    private final CompletableFuture<Void> closeSignal = new CompletableFuture<>();

    MixedFleet(boolean usesGrpc) throws IOException {
        this.usesGrpc = usesGrpc;
        int stablePort = startServer("stable");
        int canaryPort = startServer("canary");
        int stagingPort = startServer("staging");
        callableInstances = List.of(
                instance(SERVICE, stablePort).build(),
                instance(SERVICE, canaryPort).metadata("version", "2.0.0").build(),
                instance(SHORT_TIMEOUT_SERVICE, stablePort).build(),
                instance(SHARDED_SERVICE, stablePort).metadata("shard", "a").build(),
                instance(SHARDED_SERVICE, canaryPort).metadata("shard", "b").build());
        excludedInstances = List.of(
                instance(SERVICE, stagingPort)
                        .metadata("env", "staging")
                        .metadata("port.grpc", Integer.toString(stagingPort))
                        .build(),
                instance(SERVICE, startServer("draining"))
                        .status(RegisteredStatus.DRAINING)
                        .build());
    }

    private static RegistrationRequest.Builder instance(String service, int port) {
        return RegistrationRequest.of(service, "127.0.0.1", port)
                .metadata("env", "prod")
                .metadata("version", "1.0.0");
    }

    /** Starts a server, and returns its port. */
    int startServer(String id) throws IOException {
        return usesGrpc ? startGrpcServer(id) : startHttpServer(id);
    }

    private int startHttpServer(String id) {
        HttpInstance server = HttpInstance.start(SERVICE, id, exchange -> {
            String timeout = exchange.getRequestHeaders().getFirst(Deadline.HEADER);
            onRequest(exchange.getRequestURI().getPath(), timeout == null ? -1 : Long.parseLong(timeout));
            HttpInstance.sendResponse(
                    exchange, recordIfFailing(id, exchange.getRequestURI().getPath()) ? 503 : 200, id);
        });
        stopActions.add(server::close);
        return server.instance().build().port();
    }

    /** Starts a gRPC server that also has {@code otherServices}, and returns its port. */
    int startGrpcServer(String id, BindableService... otherServices) throws IOException {
        ServerCalls.UnaryMethod<String, String> handler = (path, response) -> {
            io.grpc.Deadline deadline = Context.current().getDeadline();
            onRequest(path, deadline == null ? -1 : deadline.timeRemaining(TimeUnit.MILLISECONDS));
            if (recordIfFailing(id, path)) {
                response.onError(Status.UNAVAILABLE.asRuntimeException());
            } else {
                response.onNext(id);
                response.onCompleted();
            }
        };
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(ServerServiceDefinition.builder("Users")
                        .addMethod(GET, ServerCalls.asyncUnaryCall(handler))
                        .build())
                .addServices(Stream.of(otherServices)
                        .map(BindableService::bindService)
                        .toList())
                .build()
                .start();
        stopActions.add(server::shutdownNow);
        return server.getPort();
    }

    private void onRequest(String path, long timeoutMillis) {
        announcedTimeouts.add(timeoutMillis);
        if (path.equals(HANGING_PATH)) {
            hangingRequests.incrementAndGet();
            closeSignal.join();
        }
    }

    private boolean recordIfFailing(String id, String path) {
        return id.equals(FAILING_ID) || (path.equals(FAILING_PATH) && failingRequests.add(id));
    }

    static Reply callWithGrpc(Channel channel, String path, Map<String, String> headers) {
        Metadata metadata = new Metadata();
        headers.forEach((name, value) -> metadata.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value));
        Channel channelWithHeaders =
                ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(metadata));
        return new Reply(200, ClientCalls.blockingUnaryCall(channelWithHeaders, GET, CallOptions.DEFAULT, path));
    }

    @Override
    public void close() {
        closeSignal.complete(null);
        stopActions.forEach(Runnable::run);
    }

    private static final class StringMarshaller implements MethodDescriptor.Marshaller<String> {
        @Override
        public InputStream stream(String value) {
            return new ByteArrayInputStream(value.getBytes(UTF_8));
        }

        @Override
        public String parse(InputStream stream) {
            return new Scanner(stream, UTF_8).nextLine();
        }
    }
}
