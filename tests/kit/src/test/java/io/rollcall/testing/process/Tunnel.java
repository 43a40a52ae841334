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
    private static final int BUFFER = 64 << 10;

    private final ServerSocketChannel entrance;
    private final SocketAddress exit;

    private Tunnel(ServerSocketChannel entrance, SocketAddress exit) {
        this.entrance = entrance;
        this.exit = exit;
    }

    /** @param entrance a bound channel, which the tunnel closes when it is closed */
    static Tunnel open(ServerSocketChannel entrance, SocketAddress exit) {
        Tunnel tunnel = new Tunnel(entrance, exit);
        start(tunnel::accept);
        return tunnel;
    }

    private static void start(Runnable work) {
        Thread thread = new Thread(work, "tunnel");
        thread.setDaemon(true);
        thread.start();
    }

    private void accept() {
        while (entrance.isOpen()) {
            try {
                connect(entrance.accept());
            } catch (IOException e) {
                // The tunnel was closed, or nothing listens at the target address.
            }
        }
    }

    private void connect(SocketChannel near) throws IOException {
        try {
            SocketChannel far = SocketChannel.open(exit);
            start(() -> copy(near, far));
            start(() -> copy(far, near));
        } catch (IOException e) {
            near.close();
        }
    }

    /** Closes both channels when either direction ends, which is sufficient for HTTP and gRPC. */
    private static void copy(SocketChannel from, SocketChannel to) {
        ByteBuffer buffer = ByteBuffer.allocate(BUFFER);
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
            entrance.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
