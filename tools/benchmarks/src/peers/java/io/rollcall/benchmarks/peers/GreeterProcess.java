package io.rollcall.benchmarks.peers;

import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.rollcall.Rollcall;
import io.rollcall.benchmarks.machine.Delay;
import io.rollcall.benchmarks.machine.ServerProcess;
import io.rollcall.model.ServiceInstance;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.Semaphore;

/** A gRPC server process that registers itself, handles four calls concurrently, and responds with its name. */
final class GreeterProcess {
    static final String SERVICE = "greeter";
    static final MethodDescriptor<String, String> GREET = MethodDescriptor.<String, String>newBuilder(
                    new StringMarshaller(), new StringMarshaller())
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("greeter.Greeter/Greet")
            .build();

    private static final int MAX_CONCURRENCY = 4;

    private GreeterProcess() {}

    /**
     * Starts and registers the server. The arguments are the registry URL, the server's name and the duration of a
     * call.
     */
    public static void main(String[] args) throws Exception {
        Duration serviceTime = Duration.parse(args[2]);
        Semaphore permits = new Semaphore(MAX_CONCURRENCY, true);
        Server server = ServerBuilder.forPort(0)
                .addService(ServerServiceDefinition.builder("greeter.Greeter")
                        .addMethod(
                                GREET, ServerCalls.asyncUnaryCall((String request, StreamObserver<String> responseObserver) -> {
                                    permits.acquireUninterruptibly();
                                    try {
                                        Delay.sleep(serviceTime);
                                    } catch (InterruptedException e) {
                                        Thread.currentThread().interrupt();
                                    } finally {
                                        permits.release();
                                    }
                                    responseObserver.onNext(args[1]);
                                    responseObserver.onCompleted();
                                }))
                        .build())
                .build()
                .start();
        // Rollcall drains and deregisters the instance when the process shuts down.
        Rollcall rollcall = Rollcall.connect(args[0]);
        rollcall.register(ServiceInstance.named(SERVICE)
                        .id(args[1])
                        .host("127.0.0.1")
                        .port(server.getPort())
                        .build())
                .awaitUp(Duration.ofSeconds(20));
        ServerProcess.reportPortAndWait(server.getPort());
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
                throw new IllegalStateException(e);
            }
        }
    }
}
