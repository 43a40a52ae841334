package io.rollcall.gossip;

import io.rollcall.gossip.Messages.Message;
import io.rollcall.gossip.StreamExchanges.Exchange;
import io.rollcall.loadbalancer.internal.concurrent.DaemonThreads;
import io.rollcall.loadbalancer.internal.concurrent.Tasks;
import io.rollcall.registry.BackendContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The network sockets of a member. Packets use UDP, and streams use TCP on the same port.
 *
 * <p><b>Concurrency.</b> A single event loop thread serves the sockets and runs all tasks. Any thread may call
 * {@link #execute} and {@link #close}. Only the event loop thread may call the other methods.
 */
final class Sockets implements Wire, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Sockets.class);
    private static final Consumer<Throwable> LOG_FAILURE = e -> LOG.warn("gossip: a task failed; continuing.", e);
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final int RECEIVE_BUFFER_BYTES = 1 << 20;
    /** The maximum number of packets read per event loop iteration, so that a packet flood cannot starve the timers. */
    private static final int MAX_PACKETS_PER_ITERATION = 1_000;
    /**
     * The memory limit for all TCP streams together. The limit is up to twice the maximum message size, because growing
     * a buffer briefly needs both the old and the new buffer.
     */
    private static final long MAX_STREAM_BYTES =
            Math.min(2L * Streams.MAX_LENGTH, Runtime.getRuntime().maxMemory() / 8);

    private final BackendContext context;
    private final Selector selector;
    private final StreamExchanges exchanges;
    private final DatagramChannel udpChannel;
    private final ServerSocketChannel tcpChannel;
    private final ByteBuffer buffer = ByteBuffer.allocate(1 << 16);
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

    private Sockets(InetSocketAddress address, Streams streams, BackendContext context) throws IOException {
        this.context = context;
        this.selector = Selector.open();
        this.exchanges = new StreamExchanges(selector, streams, context.clock(), MAX_STREAM_BYTES);
        this.udpChannel = DatagramChannel.open();
        this.tcpChannel = ServerSocketChannel.open();
        try {
            tcpChannel.setOption(StandardSocketOptions.SO_REUSEADDR, true).bind(address);
            udpChannel
                    .setOption(StandardSocketOptions.SO_RCVBUF, RECEIVE_BUFFER_BYTES)
                    .bind(tcpChannel.getLocalAddress());
            udpChannel.configureBlocking(false).register(selector, SelectionKey.OP_READ);
            tcpChannel.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
        } catch (IOException e) {
            closeAll();
            throw e;
        }
    }

    /**
     * Binds the first free port in {@code ports}.
     *
     * @param ports the ports to try, where 0 means any port
     * @throws BindException if no port is free. The message names the last port
     * @throws IOException if a socket cannot be created
     */
    static Sockets bind(InetAddress address, List<Integer> ports, Streams streams, BackendContext context)
            throws IOException {
        BindException failure = new BindException("no port");
        for (int port : ports) {
            try {
                return new Sockets(new InetSocketAddress(address, port), streams, context);
            } catch (BindException e) {
                failure = new BindException("port " + port + ": " + e.getMessage()
                        + " (expected: a port that is free for both UDP and TCP)");
            }
        }
        throw failure;
    }

    int port() {
        return tcpChannel.socket().getLocalPort();
    }

    /**
     * Starts the event loop.
     *
     * @param receiver the callback that receives each packet and its sender
     * @param handler the function that returns the response to a TCP message, or null for no response
     */
    void start(BiConsumer<InetSocketAddress, byte[]> receiver, Function<Message, @Nullable Message> handler) {
        repeat(() -> SECOND, exchanges::closeExpired);
        DaemonThreads.start("rollcall-gossip " + port(), () -> serve(receiver, handler));
    }

    private void serve(BiConsumer<InetSocketAddress, byte[]> receiver, Function<Message, @Nullable Message> handler) {
        Consumer<SelectionKey> keyHandler =
                key -> Tasks.runSafely(() -> handleKey(key, receiver, handler), LOG_FAILURE);
        while (selector.isOpen()) {
            try {
                selector.select(keyHandler);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } catch (OutOfMemoryError e) {
                // The keys stay ready. If the event loop ended, the cluster would declare this member dead.
            }
            for (Runnable task = tasks.poll(); task != null && selector.isOpen(); task = tasks.poll()) {
                Tasks.runSafely(task, LOG_FAILURE);
            }
        }
    }

    private void handleKey(
            SelectionKey key,
            BiConsumer<InetSocketAddress, byte[]> receiver,
            Function<Message, @Nullable Message> handler) {
        if (key.attachment() instanceof Exchange exchange) {
            exchange.proceed();
        } else if (key.isValid() && key.isAcceptable()) {
            accept(handler);
        } else {
            receive(receiver);
        }
    }

    private void receive(BiConsumer<InetSocketAddress, byte[]> receiver) {
        try {
            for (int count = 0;
                    count < MAX_PACKETS_PER_ITERATION
                            && udpChannel.isOpen()
                            && udpChannel.receive(buffer.clear()) instanceof InetSocketAddress sender;
                    count++) {
                byte[] packet = new byte[buffer.flip().remaining()];
                buffer.get(packet);
                receiver.accept(sender, packet);
            }
        } catch (IOException e) {
            // The exception may only mean that an earlier outgoing packet was undeliverable.
            LOG.debug("gossip: failed to receive a packet", e);
        }
    }

    private void accept(Function<Message, @Nullable Message> handler) {
        try {
            SocketChannel channel = tcpChannel.accept();
            if (channel != null) {
                exchanges.acceptConnection(channel, handler);
            }
        } catch (IOException e) {
            LOG.debug("gossip: failed to accept a connection", e);
            SelectionKey key = tcpChannel.keyFor(selector);
            key.interestOps(0); // Back off, because the process may be out of file descriptors.
            schedule(SECOND, () -> key.interestOps(SelectionKey.OP_ACCEPT));
        }
    }

    @Override
    public long nanoTime() {
        return context.clock().nanoTime();
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        context.threads().schedule(delay, () -> execute(task));
    }

    /** Runs {@code task} on the event loop thread. The task is discarded if the sockets are closed. */
    void execute(Runnable task) {
        tasks.add(task);
        selector.wakeup();
    }

    @Override
    public void send(InetSocketAddress recipient, byte[] packet) {
        try {
            udpChannel.send(ByteBuffer.wrap(packet), recipient);
        } catch (IOException | RuntimeException e) {
            // Sending to an IPv6 address throws a RuntimeException if this host has no IPv6 support.
            LOG.debug("gossip: {} cannot be reached", recipient, e); // Treat this as packet loss.
        }
    }

    @Override
    public void request(InetSocketAddress recipient, Message message, Consumer<@Nullable Message> callback) {
        try {
            exchanges.sendRequest(recipient, message, callback);
        } catch (IOException e) {
            execute(() -> callback.accept(null));
        }
    }

    @Override
    public void close() {
        execute(() -> {
            try {
                closeAll();
            } catch (IOException e) {
                LOG.debug("gossip: failed to close the sockets", e);
            }
        });
    }

    private void closeAll() throws IOException {
        for (SelectionKey key : selector.keys()) {
            key.channel().close();
        }
        udpChannel.close();
        tcpChannel.close();
        selector.close();
    }
}
