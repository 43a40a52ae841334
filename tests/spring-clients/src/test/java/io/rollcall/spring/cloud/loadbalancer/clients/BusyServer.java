package io.rollcall.spring.cloud.loadbalancer.clients;

import com.sun.net.httpserver.HttpServer;
import io.rollcall.testing.HttpInstance;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** An HTTP server that accepts no connection until it resumes. Linux ignores them while the accept queue is full. */
final class BusyServer implements AutoCloseable {
    private final List<Long> bodySizes = new CopyOnWriteArrayList<>();
    private final List<Socket> queuedSockets = new ArrayList<>();
    private final HttpServer server;

    BusyServer() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 1, "/", exchange -> {
            bodySizes.add(exchange.getRequestBody().transferTo(OutputStream.nullOutputStream()));
            HttpInstance.sendResponse(exchange, 200, "stored");
        });
        try {
            while (true) {
                queuedSockets.add(new Socket());
                queuedSockets.getLast().connect(server.getAddress(), 300);
            }
        } catch (SocketTimeoutException _) {
            // The queue is full.
        }
    }

    int port() {
        return server.getAddress().getPort();
    }

    void resume() {
        server.start();
    }

    List<Long> bodySizes() {
        return bodySizes;
    }

    @Override
    public void close() throws IOException {
        server.stop(0);
        for (Socket socket : queuedSockets) {
            socket.close();
        }
    }
}
