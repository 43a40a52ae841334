package io.rollcall.testing.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Forwards connections from one address to other addresses in turn. Any address may be a Unix domain socket, which
 * works across network namespaces.
 */
public final class Tunnel implements AutoCloseable {
    private static final int BUFFER_BYTES = 64 << 10;
    private static final int CLOSE_TIMEOUT_SECONDS = 30;

    private final ServerSocketChannel listener;
    private final List<? extends SocketAddress> targets;
    private final CompletableFuture<Void> acceptLoopEnd = new CompletableFuture<>();
    private int connectionCount;

    private Tunnel(ServerSocketChannel listener, List<? extends SocketAddress> targets) {
        this.listener = listener;
        this.targets = targets;
    }

    /** @param listener a bound channel, which the tunnel closes when it is closed */
    static Tunnel open(ServerSocketChannel listener, SocketAddress target) {
        return open(listener, List.of(target));
    }

    /** Starts a TCP load balancer on the loopback address, which gives each connection to the next target. */
    public static Tunnel openRoundRobin(int port, List<Integer> targetPorts) throws IOException {
        return open(
                ServerSocketChannel.open().bind(loopback(port)),
                targetPorts.stream().map(Tunnel::loopback).toList());
    }

    private static InetSocketAddress loopback(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    private static Tunnel open(ServerSocketChannel listener, List<? extends SocketAddress> targets) {
        Tunnel tunnel = new Tunnel(listener, targets);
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
        acceptLoopEnd.complete(null);
    }

    private void connect(SocketChannel client) throws IOException {
        try {
            SocketChannel server = SocketChannel.open(targets.get(connectionCount++ % targets.size()));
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
            // The port stays bound until the thread has returned from accept().
            acceptLoopEnd.orTimeout(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
