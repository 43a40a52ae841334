package io.rollcall.testing;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A proxy for HTTP/1.1 that can drop or delay a request, or drop the response to a request that was processed.
 * Thread-safe.
 */
final class LossyProxy implements AutoCloseable {
    enum Action {
        PASS,
        /** Closes the connection. */
        DROP,
        /** Closes the connection, and keeps the request for a later delivery. */
        DELAY
    }

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final URI target;
    private final Supplier<Action> onRequest;
    private final BooleanSupplier passesResponse;
    private final Consumer<Runnable> onDelay;

    /**
     * Starts a proxy that asks once for each request and each response.
     *
     * @param onDelay receives a task that delivers the delayed request and waits for the response
     */
    LossyProxy(URI target, Supplier<Action> onRequest, BooleanSupplier passesResponse, Consumer<Runnable> onDelay)
            throws IOException {
        this.target = target;
        this.onRequest = onRequest;
        this.passesResponse = passesResponse;
        this.onDelay = onDelay;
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
            Supplier<Action> onClientData = () -> inRequest.getAndSet(true) ? Action.PASS : onRequest.get();
            Supplier<Action> onServerData =
                    () -> !inRequest.getAndSet(false) || passesResponse.getAsBoolean() ? Action.PASS : Action.DROP;
            threads.execute(() -> copy(client, server, onClientData));
            threads.execute(() -> copy(server, client, onServerData));
        }
    }

    private void copy(Socket from, Socket to, Supplier<Action> onData) {
        try (from;
                to) {
            to.setTcpNoDelay(true);
            byte[] buffer = new byte[16_384];
            int length;
            while ((length = from.getInputStream().read(buffer)) > 0) {
                Action action = onData.get();
                if (action == Action.DELAY) {
                    delayRequest(from, buffer, length);
                }
                if (action != Action.PASS) {
                    return;
                }
                to.getOutputStream().write(buffer, 0, length);
            }
        } catch (IOException e) {
            // The other direction has closed the connection.
        }
    }

    /** Makes the client give up, and keeps all that the client has sent until then. */
    private void delayRequest(Socket client, byte[] buffer, int length) throws IOException {
        ByteArrayOutputStream request = new ByteArrayOutputStream();
        request.write(buffer, 0, length);
        CompletableFuture<byte[]> wholeRequest = new CompletableFuture<>();
        onDelay.accept(() -> deliver(wholeRequest.join()));
        try {
            client.shutdownOutput();
            client.getInputStream().transferTo(request);
        } finally {
            wholeRequest.complete(request.toByteArray());
        }
    }

    private void deliver(byte[] request) {
        try (Socket server = new Socket(target.getHost(), target.getPort())) {
            server.setSoTimeout(60_000);
            server.getOutputStream().write(request);
            server.getInputStream().read();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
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
