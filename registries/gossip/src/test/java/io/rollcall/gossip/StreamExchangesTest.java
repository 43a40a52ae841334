package io.rollcall.gossip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Timeout.ThreadMode.SAME_THREAD;

import io.rollcall.gossip.Messages.Ack;
import io.rollcall.gossip.Messages.Nack;
import io.rollcall.gossip.Messages.User;
import io.rollcall.gossip.StreamExchanges.Exchange;
import io.rollcall.time.TimeSource;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests unauthenticated inbound streams on real sockets. As in {@link Sockets}, each test is confined to one thread.
 */
@Timeout(value = 60, threadMode = SAME_THREAD)
class StreamExchangesTest {
    private static final int MAX_BYTES = 80 << 10;

    private final Streams streams = new Streams(new Keyring(List.of()));
    private final Selector selector = Selector.open();
    private final ServerSocketChannel server =
            ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    private final StreamExchanges exchanges = new StreamExchanges(selector, streams, TimeSource.system(), MAX_BYTES);
    private final List<SocketChannel> clients = new ArrayList<>();

    StreamExchangesTest() throws IOException {}

    @AfterEach
    @Timeout(value = 60, threadMode = SAME_THREAD)
    void close() throws IOException {
        for (SocketChannel client : clients) {
            client.close();
        }
        server.close();
        selector.close();
    }

    private SocketChannel send(byte[] message, int length) throws IOException {
        SocketChannel client = SocketChannel.open(server.getLocalAddress());
        clients.add(client);
        exchanges.acceptConnection(server.accept(), request -> new Ack(7));
        client.write(ByteBuffer.wrap(message, 0, length));
        client.configureBlocking(false);
        return client;
    }

    /** Serves all streams until the client can read. Returns the first byte, or -1 at the end of the stream. */
    private int awaitFirstByte(SocketChannel client) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(1);
        int count = client.read(buffer);
        while (count == 0) {
            assertThat(Thread.interrupted()).as("the test has timed out").isFalse();
            selector.select(key -> ((Exchange) key.attachment()).proceed(), 10);
            count = client.read(buffer);
        }
        return count < 0 ? count : buffer.get(0);
    }

    @Test
    void incompleteMessagesShareMemoryLimitAndBlockNoSender() throws IOException {
        byte[] content = new byte[30_000];
        new Random(1).nextBytes(content);
        byte[] message = streams.write(new User(content));
        int prefixLength = 20_000;

        SocketChannel oldestClient = send(message, prefixLength);
        send(message, prefixLength);
        SocketChannel newestClient = send(message, prefixLength);

        assertThat(awaitFirstByte(oldestClient)).isEqualTo(-1);
        newestClient.write(ByteBuffer.wrap(message, prefixLength, message.length - prefixLength));
        assertThat(awaitFirstByte(newestClient)).isEqualTo(Messages.ACK);
    }

    @Test
    void newConnectionTakesThePlaceOfTheOldest() throws IOException {
        byte[] ping = new Nack(1).encode();
        SocketChannel oldestClient = send(ping, 1);
        for (int i = 0; i < 128; i++) {
            send(ping, 1);
        }

        assertThat(awaitFirstByte(oldestClient)).isEqualTo(-1);
        assertThat(awaitFirstByte(send(ping, ping.length))).isEqualTo(Messages.ACK);
    }
}
