package io.rollcall.mock.net;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;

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
    private final Socket bound;

    private HeldPort(Socket bound) {
        this.bound = bound;
    }

    /**
     * Reserves an address. This method succeeds even if connections of a previous server are still closing.
     *
     * @param address the address to reserve, where port 0 selects a free port
     * @throws IOException if a server is listening on the address, or the address is not local
     */
    public static HeldPort at(InetSocketAddress address) throws IOException {
        Socket socket = new Socket();
        try {
            socket.setReuseAddress(true);
            socket.bind(address);
            return new HeldPort(socket);
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /** Returns the reserved port. */
    public int port() {
        return bound.getLocalPort();
    }

    /** Releases the port. */
    @Override
    public void close() throws IOException {
        bound.close();
    }
}
