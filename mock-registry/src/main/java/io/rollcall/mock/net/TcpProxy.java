package io.rollcall.mock.net;

import io.rollcall.mock.net.ProxiedConnection.Stall;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.net.URI;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A loopback TCP proxy that simulates network faults between a client and a server. The proxy can reset, stall or
 * refuse connections. The proxy never modifies the data.
 *
 * <pre>{@code
 * try (TcpProxy network = TcpProxy.to(registry.uri())) {
 *     Rollcall rollcall = Rollcall.connect(network.uri());
 *     network.stall();     // blocks all data but keeps connections open
 *     network.heal();
 * }
 * }</pre>
 *
 * <p><b>Concurrency.</b> This class is thread-safe. One thread owns all sockets and executes all commands. Each method
 * blocks until its command has been executed.
 *
 * @since 0.1
 */
public final class TcpProxy implements AutoCloseable {
    private final InetSocketAddress target;
    private final InetSocketAddress address;
    private final String path;
    private final Selector selector;
    private final Queue<Runnable> commands = new ConcurrentLinkedQueue<>();
    private final List<ProxiedConnection> connections = new ArrayList<>();
    private final LongAdder requests = new LongAdder();
    private final LongAdder bytes = new LongAdder();
    private @Nullable ServerSocketChannel serverChannel;
    /** Reserves the port while the proxy refuses connections, so that no other process can bind it. */
    private @Nullable HeldPort heldPort;

    private Stall currentStall = Stall.NONE;
    private boolean closed;
    private volatile boolean terminated;

    private TcpProxy(InetSocketAddress target, String path, int port) throws IOException {
        this.target = target;
        this.path = path;
        this.selector = Selector.open();
        this.serverChannel = listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        this.address = (InetSocketAddress) serverChannel.getLocalAddress();
        Thread thread = new Thread(this::run, "rollcall-proxy-" + address.getPort());
        thread.setDaemon(true);
        thread.start();
    }

    /**
     * Starts a proxy for {@code target} on a free port.
     *
     * @throws UncheckedIOException if the proxy cannot open a socket
     */
    public static TcpProxy to(InetSocketAddress target) {
        Objects.requireNonNull(target, "target");
        return start(target, "", 0);
    }

    /**
     * Starts a proxy for {@code target} on the given loopback port. Use a fixed port if the client computes a second
     * port number from the configured port.
     *
     * @throws UncheckedIOException if the port is in use
     */
    public static TcpProxy to(InetSocketAddress target, int port) {
        Objects.requireNonNull(target, "target");
        return start(target, "", port);
    }

    /**
     * Starts a proxy for the server at the given URL. The URL must include a port.
     *
     * @throws UncheckedIOException if the proxy cannot open a socket
     */
    public static TcpProxy to(URI url) {
        Objects.requireNonNull(url, "url");
        // URI finds no host and no port if the host has an underscore.
        String[] hostAndPort = url.getAuthority().replaceFirst(".*@", "").split(":(?=\\d+$)", 2);
        int port = hostAndPort.length == 2 ? Integer.parseInt(hostAndPort[1]) : -1;
        return start(new InetSocketAddress(hostAndPort[0], port), url.getRawPath(), 0);
    }

    private static TcpProxy start(InetSocketAddress target, String path, int port) {
        try {
            return new TcpProxy(target, path, port);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the address that the proxy listens on. */
    public InetSocketAddress address() {
        return address;
    }

    /** Returns the proxy's address as an HTTP URL, with the same path as the target URL. */
    public URI uri() {
        return URI.create("http://" + address.getAddress().getHostAddress() + ":" + address.getPort() + path);
    }

    /** Returns the number of open connections. */
    public int connections() {
        return call(connections::size);
    }

    /** Returns how many times the proxy has read data from clients. A small request usually takes one read. */
    public long requests() {
        return requests.sum();
    }

    /** Returns the total number of bytes received from clients and servers. */
    public long bytes() {
        return bytes.sum();
    }

    /** Resets all open connections. The proxy still accepts new connections. */
    public void cut() {
        execute(this::resetConnections);
    }

    /**
     * Gracefully closes the connections that have been idle for at least {@code idleTime}, to simulate a server's idle
     * timeout. The proxy still accepts new connections.
     *
     * @return the number of closed connections
     */
    public int closeIdle(Duration idleTime) {
        return call(() -> {
            serveReady(); // A connection with pending data is not idle, so transfer that data first.
            int previousCount = connections.size();
            List.copyOf(connections).forEach(connection -> connection.closeIfIdle(idleTime.toNanos()));
            return previousCount - connections.size();
        });
    }

    /**
     * Blocks all data in both directions without closing connections. New connections are accepted but also stall. The
     * blocked data is delivered after {@link #heal()}.
     */
    public void stall() {
        execute(() -> setStalled(Stall.BOTH));
    }

    /** Blocks data from clients to the server without closing connections. Data from the server still passes. */
    public void stallRequests() {
        execute(() -> setStalled(new Stall(true, false)));
    }

    /** Blocks data from the server to clients without closing connections. Data from clients still passes. */
    public void stallResponses() {
        execute(() -> setStalled(new Stall(false, true)));
    }

    /**
     * Blocks all data on the currently open connections, without closing them. This simulates a firewall that has lost
     * its connection state. New connections work normally.
     */
    public void stallOpenConnections() {
        execute(() -> List.copyOf(connections).forEach(connection -> connection.setStalled(Stall.BOTH)));
    }

    /** Resets all connections and refuses new connections, to simulate a crashed process. */
    public void refuse() {
        execute(() -> {
            resetConnections();
            stopListening();
            holdPort();
        });
    }

    /**
     * Removes the current fault and resumes forwarding data.
     *
     * @throws UncheckedIOException if another process has bound the proxy's port
     */
    public void heal() {
        execute(() -> {
            setStalled(Stall.NONE);
            if (serverChannel == null && !closed) {
                serverChannel = listenAgain();
            }
        });
    }

    /** Resets all connections and stops the proxy. Subsequent commands have no effect. */
    @Override
    public void close() {
        execute(() -> {
            closed = true;
            resetConnections();
            stopListening();
            releasePort();
        });
    }

    private void execute(Runnable command) {
        call(() -> {
            command.run();
            return true;
        });
    }

    private <T> T call(Supplier<T> command) {
        CompletableFuture<T> result = CompletableFuture.supplyAsync(command, commands::add);
        if (terminated) {
            executeCommands();
        } else {
            selector.wakeup();
        }
        try {
            return result.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
    }

    private void executeCommands() {
        for (Runnable command = commands.poll(); command != null; command = commands.poll()) {
            command.run();
        }
    }

    private void run() {
        try (selector) {
            while (!closed) {
                selector.select(this::serve);
                executeCommands();
            }
        } catch (IOException e) {
            throw new UncheckedIOException("The proxy at " + address + " failed", e);
        } finally {
            // The proxy's thread is exiting. From now on, callers run their commands on their own threads, and the
            // commands have no effect.
            terminated = true;
            executeCommands();
        }
    }

    private void serveReady() {
        try {
            if (selector.isOpen()) {
                selector.selectNow(this::serve);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void serve(SelectionKey key) {
        if (!key.isValid()) {
            return;
        }
        if (key.attachment() instanceof ProxiedConnection connection) {
            connection.transfer();
        } else {
            accept();
        }
    }

    private void accept() {
        try {
            ServerSocketChannel server = serverChannel;
            SocketChannel client = server == null ? null : server.accept();
            if (client != null) {
                ProxiedConnection connection = new ProxiedConnection(
                        client, target, selector, this::recordRequest, bytes::add, connections::remove);
                connections.add(connection);
                connection.setStalled(currentStall);
            }
        } catch (IOException e) {
            // The client or the server has already disconnected.
        }
    }

    private void recordRequest(int size) {
        requests.increment();
        bytes.add(size);
    }

    private void setStalled(Stall stall) {
        currentStall = stall;
        List.copyOf(connections).forEach(connection -> connection.setStalled(stall));
    }

    private void resetConnections() {
        List.copyOf(connections).forEach(ProxiedConnection::reset);
    }

    private void stopListening() {
        if (serverChannel == null) {
            return;
        }
        try {
            serverChannel.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        serverChannel = null;
        serveReady(); // Run the selector once, because a closed channel releases its port only on the next select call.
    }

    private void holdPort() {
        try {
            if (heldPort == null && !closed) {
                heldPort = HeldPort.at(address);
            }
        } catch (IOException e) {
            throw portInUse(e);
        }
    }

    private void releasePort() {
        try (HeldPort reservation = heldPort) {
            heldPort = null;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private ServerSocketChannel listenAgain() {
        releasePort();
        try {
            return listen(address);
        } catch (IOException e) {
            throw portInUse(e);
        }
    }

    private UncheckedIOException portInUse(IOException e) {
        return new UncheckedIOException(address + ": another process has bound this port", e);
    }

    private ServerSocketChannel listen(InetSocketAddress bindAddress) throws IOException {
        ServerSocketChannel server = ServerSocketChannel.open();
        server.setOption(StandardSocketOptions.SO_REUSEADDR, true);
        server.bind(bindAddress);
        server.configureBlocking(false);
        server.register(selector, SelectionKey.OP_ACCEPT);
        return server;
    }
}
