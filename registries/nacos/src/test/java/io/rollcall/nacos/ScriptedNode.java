package io.rollcall.nacos;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rollcall.registry.internal.json.Json;
import io.rollcall.testing.process.NacosProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntUnaryOperator;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import mockwebserver3.Dispatcher;
import mockwebserver3.MockResponse;
import mockwebserver3.MockWebServer;
import mockwebserver3.RecordedRequest;
import okhttp3.Protocol;
import okio.BufferedSink;
import okio.BufferedSource;
import okio.Okio;
import okio.Socket;

/** A Nacos node whose single HTTP requests and subscriptions can be rejected or held back, unlike a real node's. */
final class ScriptedNode implements AutoCloseable {
    final List<String> subscriptions = new CopyOnWriteArrayList<>();
    final AtomicInteger streams = new AtomicInteger();
    final AtomicInteger pings = new AtomicInteger();
    final AtomicInteger httpRequests = new AtomicInteger();
    /** Maps the number of an HTTP request, from 1, to its status. May block. */
    volatile IntUnaryOperator httpStatus = number -> 200;
    /** Maps a service to the response to its subscription. May block. */
    volatile UnaryOperator<String> subscriptionResponse = service -> formatList(service, 2);

    /** Runs before the node accepts a stream. May block. */
    volatile Runnable beforeStreamOpens = () -> {};

    volatile String serviceListResponse = "{\"serviceNames\": [\"users\", \"orders\"]}";
    volatile String pingResponse = "{}";
    volatile int httpInstanceCount = 2;

    private final MockWebServer http = new MockWebServer();
    private final MockWebServer grpc = new MockWebServer();
    private final CompletableFuture<BufferedSink> firstStream = new CompletableFuture<>();

    ScriptedNode() throws IOException {
        http.setDispatcher(new Dispatcher() {
            @Override
            public MockResponse dispatch(RecordedRequest request) {
                return new MockResponse.Builder()
                        .code(httpStatus.applyAsInt(httpRequests.incrementAndGet()))
                        .body("{\"hosts\": " + formatHosts(httpInstanceCount) + "}")
                        .build();
            }
        });
        grpc.setProtocols(List.of(Protocol.H2_PRIOR_KNOWLEDGE));
        grpc.setDispatcher(new GrpcDispatcher());
        int port = NacosProcess.freePorts();
        http.start(InetAddress.getLoopbackAddress(), port);
        grpc.start(InetAddress.getLoopbackAddress(), port + 1_000);
    }

    /** Handles every call as a duplex stream, because MockWebServer would otherwise wait for the end of the request. */
    private final class GrpcDispatcher extends Dispatcher {
        @Override
        public MockResponse dispatch(RecordedRequest request) {
            return peek();
        }

        @Override
        public MockResponse peek() {
            return new MockResponse.Builder()
                    .clearHeaders()
                    .socketHandler(ScriptedNode.this::handleCall)
                    .build();
        }
    }

    private void handleCall(Socket socket) {
        try (BufferedSink sink = Okio.buffer(socket.getSink());
                BufferedSource source = Okio.buffer(socket.getSource())) {
            GrpcMessage request = GrpcMessage.readFrom(source);
            switch (request.type()) {
                case "ConnectionSetupRequest" -> {
                    streams.incrementAndGet();
                    beforeStreamOpens.run();
                    writeMessage(sink, "SetupAckRequest", "{}");
                    firstStream.complete(sink);
                }
                case "SubscribeServiceRequest" -> {
                    String service =
                            Json.object(request.json()).path("serviceName").asString();
                    subscriptions.add(service);
                    writeMessage(sink, "SubscribeServiceResponse", subscriptionResponse.apply(service));
                }
                case "ServiceListRequest" -> writeMessage(sink, "ServiceListResponse", serviceListResponse);
                default -> {
                    pings.incrementAndGet();
                    writeMessage(sink, "HealthCheckResponse", pingResponse);
                }
            }
            source.readAll(Okio.blackhole());
        } catch (IOException e) {
            // The client has canceled the call.
        }
    }

    private static void writeMessage(BufferedSink sink, String type, String json) throws IOException {
        new GrpcMessage(type, json.getBytes(UTF_8)).writeTo(sink, Map.of());
        sink.flush();
    }

    static String formatList(String service, int instanceCount) {
        return "{\"serviceInfo\": {\"name\": \"%s\", \"groupName\": \"DEFAULT_GROUP\", \"hosts\": %s}}"
                .formatted(service, formatHosts(instanceCount));
    }

    private static String formatHosts(int count) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(port -> "{\"ip\": \"10.0.0.1\", \"port\": " + port + ", \"healthy\": true}")
                .collect(Collectors.joining(",", "[", "]"));
    }

    BufferedSink awaitStream() {
        return firstStream.join();
    }

    void pushList(String service, int instanceCount) throws IOException {
        push(formatList(service, instanceCount));
    }

    void push(String list) throws IOException {
        writeMessage(awaitStream(), "NotifySubscriberRequest", list);
    }

    URI uri(String query) {
        return URI.create("nacos://127.0.0.1:" + http.getPort() + "?" + query);
    }

    @Override
    public void close() {
        http.close();
        grpc.close();
    }
}
