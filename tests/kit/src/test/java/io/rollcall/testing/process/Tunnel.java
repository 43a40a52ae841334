package io.rollcall.testing.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;

/**
 * Forwards connections from one address to another. Either address may be a Unix domain socket, which works across
 * network namespaces.
 */
final class Tunnel implements AutoCloseable {
    private static final int BUFFER_BYTES = 64 << 10;

    private final ServerSocketChannel listener;
    private final SocketAddress target;

    private Tunnel(ServerSocketChannel listener, SocketAddress target) {
        this.listener = listener;
        this.target = target;
    }

    /** @param listener a bound channel, which the tunnel closes when it is closed */
    static Tunnel open(ServerSocketChannel listener, SocketAddress target) {
        Tunnel tunnel = new Tunnel(listener, target);
        start(tunnel::accept);
        return tunnel;
    }

    private static void start(Runnable work) {
        Thread thread = new Thread(work, "tunnel");
        thread.setDaemon(true);
        thread.start();
    }

    private void accept() {
        while (listener.isOpen()) {
            try {
                connect(listener.accept());
            } catch (IOException e) {
                // The tunnel was closed, or nothing listens at the target address.
            }
        }
    }

    private void connect(SocketChannel client) throws IOException {
        try {
            SocketChannel server = SocketChannel.open(target);
            start(() -> copy(client, server));
            start(() -> copy(server, client));
        } catch (IOException e) {
            client.close();
        }
    }

    /** Closes both channels when either direction ends, which is sufficient for HTTP and gRPC. */
    private static void copy(SocketChannel from, SocketChannel to) {
        ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
        try (from;
                to) {
            while (from.read(buffer) >= 0) {
                buffer.flip();
                while (buffer.hasRemaining()) {
                    to.write(buffer);
                }
                buffer.clear();
            }
        } catch (IOException e) {
            // The opposite direction closed the channel, or a process exited.
        }
    }

    @Override
    public void close() {
        try {
            listener.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
