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
    private static final int FIRST_ROOM = 1 << 12;
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private final Selector selector;
    private final Streams streams;
    private final TimeSource clock;
    private final long maxBytes;
    /** The open exchanges, oldest first. */
    private final Set<Exchange> open = new LinkedHashSet<>();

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
     * Sends {@code message} over a new connection.
     *
     * @param answer the callback that receives the response, or null if no response arrives
     * @throws IOException if the connection cannot be opened. The callback is not called in that case
     */
    void ask(InetSocketAddress to, Message message, Consumer<@Nullable Message> answer) throws IOException {
        SocketChannel channel = SocketChannel.open();
        try {
            Exchange exchange = new Exchange(channel, null, answer);
            exchange.out = ByteBuffer.wrap(streams.write(message));
            if (channel.connect(to)) {
                exchange.key.interestOps(SelectionKey.OP_WRITE);
            }
            open.add(exchange);
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e instanceof IOException io ? io : new IOException(e);
        }
    }

    /**
     * Handles a new inbound connection.
     *
     * @param answering the function that returns the response, or null for no response
     */
    void answer(SocketChannel channel, Function<Message, @Nullable Message> answering) throws IOException {
        Exchange exchange = new Exchange(channel, answering, nobody -> {});
        open.add(exchange);
        if (open.size() > MAX_STREAMS) {
            oldestInbound(exchange).end(null);
        }
    }

    private Exchange oldestInbound(Exchange absent) {
        return open.stream().filter(each -> each.answering != null).findFirst().orElse(absent);
    }

    /** Closes the exchanges that have timed out. */
    void expire() {
        long before = clock.nanoTime() - TIMEOUT.toNanos();
        List.copyOf(open).stream().filter(each -> each.begin - before < 0).forEach(each -> each.end(null));
    }

    /** One request and its response. */
    final class Exchange {
        private final SocketChannel channel;
        /** The request handler, or null for an outbound exchange. */
        private final @Nullable Function<Message, @Nullable Message> answering;

        private final Consumer<@Nullable Message> asker;
        private final SelectionKey key;
        private final long begin = clock.nanoTime();
        private ByteBuffer in = ByteBuffer.allocate(FIRST_ROOM);
        private ByteBuffer out = NOTHING;

        private Exchange(
                SocketChannel channel,
                @Nullable Function<Message, @Nullable Message> answering,
                Consumer<@Nullable Message> asker)
                throws IOException {
            this.channel = channel;
            this.answering = answering;
            this.asker = asker;
            channel.configureBlocking(false);
            int first = answering == null ? SelectionKey.OP_CONNECT : SelectionKey.OP_READ;
            this.key = channel.register(selector, first, this);
        }

        /** Performs the I/O operation that the socket is ready for. */
        void proceed() {
            try {
                if (key.isConnectable()) {
                    channel.finishConnect();
                    key.interestOps(SelectionKey.OP_WRITE);
                } else if (key.isWritable()) {
                    channel.write(out);
                    if (!out.hasRemaining() && answering == null) {
                        key.interestOps(SelectionKey.OP_READ);
                    } else if (!out.hasRemaining()) {
                        end(null);
                    }
                } else if (key.isReadable()) {
                    read();
                }
            } catch (IOException | RuntimeException e) {
                LOG.debug("gossip: a TCP exchange failed", e);
                end(null);
            }
        }

        private void read() throws IOException {
            int count = channel.read(in);
            while (count > 0) {
                if (!in.hasRemaining()) {
                    grow();
                }
                count = channel.read(in);
            }
            Message message;
            try {
                message = streams.read(ByteBuffer.wrap(in.array(), 0, in.position()));
            } catch (BufferUnderflowException e) {
                if (count < 0) {
                    throw new EOFException("the connection was closed in the middle of a message");
                }
                return; // The message is incomplete, so wait for more data.
            }
            in = NOTHING;
            Message answer = answering == null ? null : answering.apply(message);
            if (answer == null) {
                end(message);
            } else {
                byte[] written = streams.write(answer);
                makeRoom(written.length);
                out = ByteBuffer.wrap(written);
                key.interestOps(SelectionKey.OP_WRITE);
            }
        }

        private void grow() throws IOException {
            if (in.capacity() >= Streams.MAX_LENGTH) {
                throw new IOException("stream: longer than " + Streams.MAX_LENGTH + " bytes");
            }
            makeRoom(2 * in.capacity());
            in = ByteBuffer.allocate(2 * in.capacity()).put(in.flip());
        }

        private void makeRoom(int bytes) throws IOException {
            while (open.stream()
                                    .mapToLong(each -> each.in.capacity() + each.out.capacity())
                                    .sum()
                            + bytes
                    > maxBytes) {
                Exchange oldest = oldestInbound(this);
                if (oldest == this) {
                    throw new IOException("streams: more than " + maxBytes + " bytes together");
                }
                oldest.end(null);
            }
        }

        /**
         * Closes the connection if it is still open.
         *
         * @param answer the response to an outbound request, or null if there is no response
         */
        void end(@Nullable Message answer) {
            if (!open.remove(this)) {
                return;
            }
            try {
                channel.close();
            } catch (IOException e) {
                LOG.debug("gossip: failed to close a stream", e);
            }
            asker.accept(answer);
        }
    }
}
