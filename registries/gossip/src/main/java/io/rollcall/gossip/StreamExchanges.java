package io.rollcall.gossip;

import io.rollcall.gossip.Messages.Message;
import io.rollcall.time.TimeSource;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the inbound and outbound request-response exchanges over TCP.
 *
 * <p>A message is encrypted as a whole, so the sender cannot be authenticated until the whole message has arrived. To
 * limit what unauthenticated senders can consume, all streams share one connection limit and one memory limit. When a
 * limit is reached, the oldest inbound stream is closed. Legitimate exchanges take only milliseconds, so they are
 * rarely affected.
 *
 * <p>This class is not thread-safe. It is confined to the {@link Sockets} thread.
 */
final class StreamExchanges {
    private static final Logger LOG = LoggerFactory.getLogger(StreamExchanges.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int MAX_STREAMS = 128;
    private static final int INITIAL_BUFFER_BYTES = 1 << 12;
    private static final ByteBuffer EMPTY_BUFFER = ByteBuffer.allocate(0);

    private final Selector selector;
    private final Streams streams;
    private final TimeSource clock;
    private final long maxBytes;
    /** The open exchanges, oldest first. */
    private final Set<Exchange> openExchanges = new LinkedHashSet<>();

    /**
     * Creates an instance with no open exchanges.
     *
     * @param maxBytes the maximum total size of the buffers of all exchanges
     */
    StreamExchanges(Selector selector, Streams streams, TimeSource clock, long maxBytes) {
        this.selector = selector;
        this.streams = streams;
        this.clock = clock;
        this.maxBytes = maxBytes;
    }

    /**
     * Sends {@code request} over a new connection.
     *
     * @param callback receives the response, or null if no response arrives
     * @throws IOException if the connection cannot be opened. The callback is not called in that case
     */
    void sendRequest(InetSocketAddress address, Message request, Consumer<@Nullable Message> callback)
            throws IOException {
        SocketChannel channel = SocketChannel.open();
        try {
            Exchange exchange = new OutboundExchange(channel, streams.write(request), callback);
            if (channel.connect(address)) {
                exchange.key.interestOps(SelectionKey.OP_WRITE);
            }
            openExchanges.add(exchange);
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e instanceof IOException failure ? failure : new IOException(e);
        }
    }

    /**
     * Handles a new inbound connection.
     *
     * @param handler returns the response to the request, or null for no response
     */
    void acceptConnection(SocketChannel channel, Function<Message, @Nullable Message> handler) throws IOException {
        openExchanges.add(new InboundExchange(channel, handler));
        if (openExchanges.size() > MAX_STREAMS) {
            findOldestInbound().ifPresent(Exchange::close);
        }
    }

    /** Closes the exchanges that have timed out. */
    void closeExpired() {
        long now = clock.nanoTime();
        for (Exchange exchange : List.copyOf(openExchanges)) {
            if (now - exchange.startNanos > TIMEOUT.toNanos()) {
                exchange.close();
            }
        }
    }

    /** Closes the oldest inbound exchanges until {@code requester} can allocate {@code bytes} more. */
    private void freeMemory(Exchange requester, int bytes) throws IOException {
        while (bufferedBytes() + bytes > maxBytes) {
            Exchange oldestExchange = findOldestInbound().orElse(requester);
            if (oldestExchange == requester) {
                throw new IOException("streams: more than " + maxBytes + " bytes together");
            }
            oldestExchange.close();
        }
    }

    private long bufferedBytes() {
        return openExchanges.stream()
                .mapToLong(exchange -> exchange.readBuffer.capacity() + exchange.writeBuffer.capacity())
                .sum();
    }

    private Optional<Exchange> findOldestInbound() {
        return openExchanges.stream().filter(InboundExchange.class::isInstance).findFirst();
    }

    /** A connection that carries one message in each direction. */
    abstract class Exchange {
        private final SocketChannel channel;
        private final long startNanos = clock.nanoTime();
        final SelectionKey key;
        private ByteBuffer readBuffer = ByteBuffer.allocate(INITIAL_BUFFER_BYTES);
        ByteBuffer writeBuffer = EMPTY_BUFFER;

        private Exchange(SocketChannel channel, int firstOperation) throws IOException {
            this.channel = channel;
            channel.configureBlocking(false);
            this.key = channel.register(selector, firstOperation, this);
        }

        abstract void onMessageSent();

        abstract void onMessageReceived(Message message) throws IOException;

        void onClose() {}

        /** Performs the I/O operation that the socket is ready for. */
        final void proceed() {
            try {
                if (key.isConnectable()) {
                    channel.finishConnect();
                    key.interestOps(SelectionKey.OP_WRITE);
                } else if (key.isWritable()) {
                    channel.write(writeBuffer);
                    if (!writeBuffer.hasRemaining()) {
                        onMessageSent();
                    }
                } else if (key.isReadable()) {
                    readMessage();
                }
            } catch (IOException | RuntimeException e) {
                LOG.debug("gossip: a TCP exchange failed", e);
                close();
            }
        }

        private void readMessage() throws IOException {
            int bytesRead = channel.read(readBuffer);
            while (bytesRead > 0) {
                if (!readBuffer.hasRemaining()) {
                    growReadBuffer();
                }
                bytesRead = channel.read(readBuffer);
            }
            Message message;
            try {
                message = streams.read(ByteBuffer.wrap(readBuffer.array(), 0, readBuffer.position()));
            } catch (BufferUnderflowException e) {
                if (bytesRead < 0) {
                    throw new EOFException("the connection was closed in the middle of a message");
                }
                return; // The message is incomplete, so wait for more data.
            }
            readBuffer = EMPTY_BUFFER;
            onMessageReceived(message);
        }

        private void growReadBuffer() throws IOException {
            if (readBuffer.capacity() >= Streams.MAX_LENGTH) {
                throw new IOException("stream: longer than " + Streams.MAX_LENGTH + " bytes");
            }
            freeMemory(this, 2 * readBuffer.capacity());
            readBuffer = ByteBuffer.allocate(2 * readBuffer.capacity()).put(readBuffer.flip());
        }

        /** Closes the connection if it is still open. */
        final void close() {
            if (!openExchanges.remove(this)) {
                return;
            }
            try {
                channel.close();
            } catch (IOException e) {
                LOG.debug("gossip: failed to close a stream", e);
            }
            onClose();
        }
    }

    /** Connects, sends a request, and reads the response. */
    private final class OutboundExchange extends Exchange {
        private final Consumer<@Nullable Message> callback;
        private @Nullable Message response;

        OutboundExchange(SocketChannel channel, byte[] request, Consumer<@Nullable Message> callback)
                throws IOException {
            super(channel, SelectionKey.OP_CONNECT);
            this.writeBuffer = ByteBuffer.wrap(request);
            this.callback = callback;
        }

        @Override
        void onMessageSent() {
            key.interestOps(SelectionKey.OP_READ);
        }

        @Override
        void onMessageReceived(Message message) {
            response = message;
            close();
        }

        @Override
        void onClose() {
            callback.accept(response);
        }
    }

    /** Reads a request, and sends the handler's response. */
    private final class InboundExchange extends Exchange {
        private final Function<Message, @Nullable Message> handler;

        InboundExchange(SocketChannel channel, Function<Message, @Nullable Message> handler) throws IOException {
            super(channel, SelectionKey.OP_READ);
            this.handler = handler;
        }

        @Override
        void onMessageReceived(Message request) throws IOException {
            Message response = handler.apply(request);
            if (response == null) {
                close();
                return;
            }
            byte[] bytes = streams.write(response);
            freeMemory(this, bytes.length);
            writeBuffer = ByteBuffer.wrap(bytes);
            key.interestOps(SelectionKey.OP_WRITE);
        }

        @Override
        void onMessageSent() {
            close();
        }
    }
}
