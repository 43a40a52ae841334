package io.rollcall.gossip;

import static org.assertj.core.api.Assertions.assertThat;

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

/** Tests unauthenticated inbound streams on real sockets. */
@Timeout(60)
class StreamExchangesTest {
    private static final int ROOM = 80 << 10;

    private final Streams streams = new Streams(new Keyring(List.of()));
    private final Selector selector = Selector.open();
    private final ServerSocketChannel server =
            ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    private final StreamExchanges exchanges = new StreamExchanges(selector, streams, TimeSource.system(), ROOM);
    private final List<SocketChannel> clients = new ArrayList<>();

    StreamExchangesTest() throws IOException {}

    @AfterEach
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
        exchanges.answer(server.accept(), request -> new Ack(7));
        client.write(ByteBuffer.wrap(message, 0, length));
        client.configureBlocking(false);
        return client;
    }

    /** Serves all streams until the client can read. Returns the first byte, or -1 at the end of the stream. */
    private int answer(SocketChannel client) throws IOException {
        ByteBuffer first = ByteBuffer.allocate(1);
        int count = client.read(first);
        while (count == 0) {
            selector.select(key -> ((Exchange) key.attachment()).proceed(), 10);
            count = client.read(first);
        }
        return count < 0 ? count : first.get(0);
    }

    @Test
    void incompleteMessagesShareMemoryLimitAndBlockNoSender() throws IOException {
        byte[] content = new byte[30_000];
        new Random(1).nextBytes(content);
        byte[] message = streams.write(new User(content));
        int part = 20_000;

        SocketChannel oldest = send(message, part);
        send(message, part);
        SocketChannel newest = send(message, part);

        assertThat(answer(oldest)).isEqualTo(-1);
        newest.write(ByteBuffer.wrap(message, part, message.length - part));
        assertThat(answer(newest)).isEqualTo(Messages.ACK);
    }

    @Test
    void newConnectionTakesThePlaceOfTheOldest() throws IOException {
        byte[] ping = new Nack(1).encode();
        SocketChannel oldest = send(ping, 1);
        for (int i = 0; i < 128; i++) {
            send(ping, 1);
        }

        assertThat(answer(oldest)).isEqualTo(-1);
        assertThat(answer(send(ping, ping.length))).isEqualTo(Messages.ACK);
    }
}
