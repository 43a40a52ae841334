package io.rollcall.testing;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * An HTTP server that responds only to {@link #HEALTHY_PATH}, and notices when a client closes a waiting connection. It
 * needs one platform thread and no carrier. This class is thread-safe.
 */
public final class FrozenInstance implements AutoCloseable {
    public static final String HEALTHY_PATH = "/healthy";

    private static final byte[] RESPONSE =
            "HTTP/1.1 200 OK\r\nContent-Length: 2\r\nConnection: close\r\n\r\nok".getBytes(US_ASCII);

    private final Selector selector;
    private final ServerSocketChannel server;
    private final Queue<String> arrivals = new ConcurrentLinkedQueue<>();
    private final Set<SocketChannel> waitingConnections = ConcurrentHashMap.newKeySet();

    public FrozenInstance() {
        try {
            selector = Selector.open();
            server = ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 4_096);
            server.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Thread.ofPlatform().daemon().name("frozen-instance").start(this::serve);
    }

    public int port() {
        return server.socket().getLocalPort();
    }

    /** Returns the path of each request that got no response. */
    public List<String> arrivals() {
        return List.copyOf(arrivals);
    }

    public int waitingConnections() {
        return waitingConnections.size();
    }

    /** Responds to the requests that are waiting. */
    public void thaw() {
        waitingConnections.forEach(this::respond);
    }

    private void serve() {
        try {
            while (selector.isOpen()) {
                selector.select(this::handle);
            }
        } catch (IOException | ClosedSelectorException _) {
            // The test is over.
        }
    }

    private void handle(SelectionKey key) {
        try {
            if (key.channel() instanceof SocketChannel connection) {
                read(connection, (StringBuilder) key.attachment());
            } else if (server.accept() instanceof SocketChannel connection) {
                connection.configureBlocking(false).register(selector, SelectionKey.OP_READ, new StringBuilder());
            }
        } catch (IOException _) {
            // The test is over.
        }
    }

    private void read(SocketChannel connection, StringBuilder request) throws IOException {
        boolean hadHeaders = request.indexOf("\r\n\r\n") >= 0;
        if (!readInto(request, connection)) {
            waitingConnections.remove(connection);
            connection.close();
        } else if (!hadHeaders && request.indexOf("\r\n\r\n") >= 0) {
            String path = request.toString().split(" ", 3)[1];
            if (path.equals(HEALTHY_PATH)) {
                respond(connection);
            } else {
                waitingConnections.add(connection);
                arrivals.add(path);
            }
        }
    }

    /** Returns false if the client has closed or reset the connection. */
    private static boolean readInto(StringBuilder request, SocketChannel connection) {
        ByteBuffer buffer = ByteBuffer.allocate(8_192);
        try {
            boolean isOpen = connection.read(buffer) >= 0;
            request.append(US_ASCII.decode(buffer.flip()));
            return isOpen;
        } catch (IOException _) {
            return false;
        }
    }

    private void respond(SocketChannel connection) {
        waitingConnections.remove(connection);
        try {
            connection.write(ByteBuffer.wrap(RESPONSE));
        } catch (IOException _) {
            // The client has left.
        }
    }

    @Override
    public void close() throws IOException {
        List<SelectionKey> keys = List.copyOf(selector.keys());
        selector.close();
        for (SelectionKey key : keys) {
            key.channel().close();
        }
    }
}
