package io.rollcall.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/** A proxy for HTTP/1.1 that can drop a request, or the response to a request that was processed. Thread-safe. */
final class LossyProxy implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final URI target;
    private final BooleanSupplier passesRequest;
    private final BooleanSupplier passesResponse;

    /** Starts a proxy that asks once for each request and each response. To drop one, it closes the connection. */
    LossyProxy(URI target, BooleanSupplier passesRequest, BooleanSupplier passesResponse) throws IOException {
        this.target = target;
        this.passesRequest = passesRequest;
        this.passesResponse = passesResponse;
        threads.submit(this::acceptClients);
    }

    /** Returns the target's URL with the proxy's port. */
    URI uri() {
        return URI.create(target.toString().replace(":" + target.getPort(), ":" + listener.getLocalPort()));
    }

    private Void acceptClients() throws IOException {
        while (true) {
            Socket client = listener.accept();
            Socket server = new Socket(target.getHost(), target.getPort());
            AtomicBoolean inRequest = new AtomicBoolean();
            threads.execute(
                    () -> copy(client, server, () -> inRequest.getAndSet(true) || passesRequest.getAsBoolean()));
            threads.execute(
                    () -> copy(server, client, () -> !inRequest.getAndSet(false) || passesResponse.getAsBoolean()));
        }
    }

    private static void copy(Socket from, Socket to, BooleanSupplier passes) {
        try (from;
                to) {
            to.setTcpNoDelay(true);
            byte[] buffer = new byte[16_384];
            int length;
            while ((length = from.getInputStream().read(buffer)) > 0 && passes.getAsBoolean()) {
                to.getOutputStream().write(buffer, 0, length);
            }
        } catch (IOException e) {
            // The other direction has closed the connection.
        }
    }

    @Override
    public void close() {
        threads.shutdown();
        try {
            listener.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
