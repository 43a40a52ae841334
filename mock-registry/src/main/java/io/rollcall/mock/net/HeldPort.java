package io.rollcall.mock.net;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A port that is bound but does not accept connections. The operating system refuses connections to the port. Programs
 * that ask for a free port are not given this port. Use this class to reserve the port of a stopped server, or to test
 * connection failures reliably.
 *
 * <p><b>Concurrency.</b> This class is thread-safe.
 *
 * @since 0.1
 */
public final class HeldPort implements AutoCloseable {
    /** macOS ignores connection attempts to a port that is only bound. It refuses them if the socket is connected. */
    private static final boolean NEEDS_PEER = System.getProperty("os.name", "").startsWith("Mac");

    private static final int MAX_ATTEMPTS = 100;
    private static final Duration RETRY_DELAY = Duration.ofMillis(10);

    private final Socket socket;
    private final @Nullable Socket peer;

    private HeldPort(Socket socket, @Nullable Socket peer) {
        this.socket = socket;
        this.peer = peer;
    }

    /**
     * Reserves an address. This method succeeds even if connections of a previous server are still closing. It waits up
     * to about 1 s for the address to become free.
     *
     * @param address the address to reserve, where port 0 selects a free port
     * @throws IOException if a server is listening on the address, or the address is not local
     */
    public static HeldPort at(InetSocketAddress address) throws IOException {
        Objects.requireNonNull(address, "address");
        for (int attempt = 1; attempt < MAX_ATTEMPTS; attempt++) {
            try {
                return at(address, NEEDS_PEER);
            } catch (BindException e) {
                // A child process that this JVM is starting briefly holds a copy of a socket that was just closed.
                LockSupport.parkNanos(RETRY_DELAY.toNanos());
            }
        }
        return at(address, NEEDS_PEER);
    }

    static HeldPort at(InetSocketAddress address, boolean needsPeer) throws IOException {
        Socket socket = new Socket();
        try {
            socket.setReuseAddress(true);
            socket.bind(address);
            return new HeldPort(socket, needsPeer ? connectToPeer(socket) : null);
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    private static Socket connectToPeer(Socket socket) throws IOException {
        InetAddress localAddress = socket.getLocalAddress();
        InetAddress host = localAddress.isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : localAddress;
        try (ServerSocket listener = new ServerSocket(0, 1, host)) {
            socket.setSoLinger(true, 0); // Closing must free the port immediately.
            socket.connect(listener.getLocalSocketAddress());
            return listener.accept();
        }
    }

    /** Returns the reserved port. */
    public int port() {
        return socket.getLocalPort();
    }

    /** Releases the port. */
    @Override
    public void close() throws IOException {
        try (peer) {
            socket.close();
        }
    }
}
