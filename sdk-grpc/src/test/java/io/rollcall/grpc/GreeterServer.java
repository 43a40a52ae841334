package io.rollcall.grpc;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.rollcall.Rollcall;
import io.rollcall.mock.net.HeldPort;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A gRPC server on a loopback port that responds with its name. It uses no generated classes. */
public final class GreeterServer implements AutoCloseable {
    static final MethodDescriptor<String, String> GREET = method(MethodType.UNARY, "greeter.Greeter/Greet");
    static final MethodDescriptor<String, String> LIST = method(MethodType.SERVER_STREAMING, "greeter.Greeter/List");
    static final MethodDescriptor<String, String> CHAT = method(MethodType.BIDI_STREAMING, "greeter.Greeter/Chat");

    private final Server server;
    private final int port;
    /** The handler for each request message. Other requests get the server's name. */
    private final ConcurrentHashMap<String, Consumer<StreamObserver<String>>> handlers = new ConcurrentHashMap<>();

    private final String name;
    private @Nullable HeldPort heldPort;

    private GreeterServer(String name, ServerBuilder<?> builder) throws IOException {
        this.name = name;
        this.server = builder.addService(ServerServiceDefinition.builder("greeter.Greeter")
                        .addMethod(GREET, ServerCalls.asyncUnaryCall(this::greet))
                        .addMethod(LIST, ServerCalls.asyncServerStreamingCall(this::greet))
                        .addMethod(CHAT, ServerCalls.asyncBidiStreamingCall(this::chat))
                        .build())
                .build()
                .start();
        this.port = server.getPort();
    }

    static GreeterServer start(String name) throws IOException {
        return start(name, ServerBuilder.forPort(0));
    }

    static GreeterServer start(String name, ServerBuilder<?> builder) throws IOException {
        return new GreeterServer(name, builder);
    }

    /** Sets the handler for calls with the given request message. */
    GreeterServer onRequest(String request, Consumer<StreamObserver<String>> handler) {
        handlers.put(request, handler);
        return this;
    }

    Registration register(Rollcall rollcall) {
        return register(rollcall, instance -> instance);
    }

    Registration register(Rollcall rollcall, UnaryOperator<ServiceInstance.Builder> customizer) {
        return rollcall.register(customizer
                .apply(ServiceInstance.named("greeter")
                        .id(name)
                        .host("127.0.0.1")
                        .port(port()))
                .build());
    }

    int port() {
        return port;
    }

    private void greet(String request, StreamObserver<String> response) {
        handlers.getOrDefault(request, this::respondWithName).accept(response);
    }

    private void respondWithName(StreamObserver<String> response) {
        response.onNext(name);
        response.onCompleted();
    }

    private StreamObserver<String> chat(StreamObserver<String> response) {
        return new StreamObserver<>() {
            @Override
            public void onNext(String message) {
                response.onNext(name);
            }

            @Override
            public void onError(Throwable failure) {}

            @Override
            public void onCompleted() {
                response.onCompleted();
            }
        };
    }

    /** Returns the service definition, for servers that are started elsewhere. */
    public static ServerServiceDefinition service(BiConsumer<String, StreamObserver<String>> greeting) {
        return ServerServiceDefinition.builder("greeter.Greeter")
                .addMethod(GREET, ServerCalls.asyncUnaryCall(greeting::accept))
                .build();
    }

    public static String greet(Channel channel) {
        return greet(channel, "hello");
    }

    public static String greet(Channel channel, String request) {
        return ClientCalls.blockingUnaryCall(channel, GREET, CallOptions.DEFAULT, request);
    }

    /** Starts a new server on the port of this closed server. */
    GreeterServer restartAs(String newName) throws IOException {
        Objects.requireNonNull(heldPort).close();
        return start(newName, ServerBuilder.forPort(port));
    }

    /** Simulates a killed process. Running calls fail and the server stops listening, but its port stays reserved. */
    @Override
    public void close() {
        if (heldPort != null) {
            return;
        }
        server.shutdownNow();
        try {
            server.awaitTermination();
            heldPort = HeldPort.at(new InetSocketAddress(port));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static MethodDescriptor<String, String> method(MethodType type, String name) {
        return MethodDescriptor.<String, String>newBuilder(new StringMarshaller(), new StringMarshaller())
                .setType(type)
                .setFullMethodName(name)
                .build();
    }

    private static final class StringMarshaller implements MethodDescriptor.Marshaller<String> {
        @Override
        public InputStream stream(String value) {
            return new ByteArrayInputStream(value.getBytes(StandardCharsets.UTF_8));
        }

        @Override
        public String parse(InputStream stream) {
            try {
                return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
