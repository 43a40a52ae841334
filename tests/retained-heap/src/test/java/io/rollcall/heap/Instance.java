package io.rollcall.heap;

import com.sun.net.httpserver.HttpServer;
import io.grpc.Server;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicBoolean;

/** A server on a free port. Stopping the server also closes its connections. Thread-safe. */
record Instance(int port, AtomicBoolean called, Runnable stopAction) {
    private static final InetSocketAddress ANY_PORT = new InetSocketAddress("127.0.0.1", 0);

    static Instance startHttp() throws IOException {
        AtomicBoolean called = new AtomicBoolean();
        HttpServer server = HttpServer.create(ANY_PORT, 0);
        server.createContext("/orders", exchange -> {
            exchange.getRequestBody().transferTo(OutputStream.nullOutputStream());
            called.set(true);
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        server.start();
        return new Instance(server.getAddress().getPort(), called, () -> server.stop(0));
    }

    static Instance startGrpc() throws IOException {
        AtomicBoolean called = new AtomicBoolean();
        Server server = NettyServerBuilder.forAddress(ANY_PORT)
                .addService(new HealthGrpc.HealthImplBase() {
                    @Override
                    public void check(HealthCheckRequest request, StreamObserver<HealthCheckResponse> response) {
                        called.set(true);
                        response.onNext(HealthCheckResponse.getDefaultInstance());
                        response.onCompleted();
                    }
                })
                .build()
                .start();
        return new Instance(server.getPort(), called, server::shutdownNow);
    }

    void stop() {
        stopAction.run();
    }
}
