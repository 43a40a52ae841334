package io.rollcall.testing;

import io.rollcall.model.ServiceInstance;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ServerSocketFactory;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/**
 * A server on which one chosen connection serves one request and then {@linkplain End ends} in a chosen way. All other
 * connections serve every request. The server counts fully read requests, which an application would have processed.
 *
 * <p><b>Concurrency.</b> Each connection has its own thread.
 */
public final class EndingServer implements AutoCloseable {

    /** What happens to the connection after it has served one request. */
    public enum End {
        /** The connection stays open. */
        NONE,
        /** The server closes the connection immediately. With HTTP/2, it sends GOAWAY first. */
        CLOSED,
        /** The response announces that the server accepts no more requests. The client must close the connection. */
        ANNOUNCED,
        /** The server stops reading and writing, as if a firewall had dropped the connection. */
        SILENT,
        /** The server closes the connection without reading the next request. With HTTP/2, it sends GOAWAY first. */
        CLOSED_UNREAD,
        /** The server reads the next request and responds with 408. The connection stays open. */
        REQUEST_TIMEOUT,
        /** The server reads the next request and resets the connection without a response. */
        RESET_AFTER_READING
    }

    private final ServerSocket server;
    private final @Nullable Certificate certificate;
    private final boolean http2;
    private final End end;
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final AtomicInteger requestCount = new AtomicInteger();
    private final CountDownLatch closed = new CountDownLatch(1);
    private final CountDownLatch stopped = new CountDownLatch(1);

    private EndingServer(boolean http2, @Nullable Certificate certificate, End end) throws IOException {
        ServerSocketFactory sockets = certificate == null
                ? ServerSocketFactory.getDefault()
                : certificate.context().getServerSocketFactory();
        this.server = sockets.createServerSocket(0, 50, InetAddress.getLoopbackAddress());
        this.certificate = certificate;
        this.http2 = http2;
        this.end = end;
        start(this::accept);
    }

    /**
     * Starts a server on a free loopback port.
     *
     * @param http2 true for HTTP/2, false for HTTP/1.1
     * @param certificate the TLS certificate, or null for plaintext
     * @param end how the first connection ends
     */
    public static EndingServer start(boolean http2, @Nullable Certificate certificate, End end) throws IOException {
        return new EndingServer(http2, certificate, end);
    }

    /** Returns a builder for registering this server as an instance. */
    public ServiceInstance.Builder instance(String service) {
        return ServiceInstance.named(service)
                .host(server.getInetAddress().getHostAddress())
                .port(server.getLocalPort())
                .secure(certificate != null);
    }

    /** Returns the number of fully read requests. */
    public int requestCount() {
        return requestCount.get();
    }

    /** Returns a latch that is released when the server has closed the first connection. */
    public CountDownLatch closed() {
        return closed;
    }

    private void accept() {
        try {
            for (int number = 1; ; number++) {
                Socket socket = server.accept();
                sockets.add(socket);
                End behavior = number == 1 ? end : End.NONE;
                start(() -> serve(socket, behavior));
            }
        } catch (IOException e) {
            // The socket was closed because the test is over.
        }
    }

    private void serve(Socket socket, End behavior) {
        try (socket) {
            socket.setTcpNoDelay(true);
            if (socket instanceof SSLSocket sslSocket) {
                SSLParameters parameters = sslSocket.getSSLParameters();
                parameters.setApplicationProtocols(new String[] {http2 ? "h2" : "http/1.1"});
                sslSocket.setSSLParameters(parameters);
            }
            serve(http2 ? new Http2Side(socket) : new Http1Side(socket), socket, behavior);
        } catch (IOException | InterruptedException e) {
            // The client or the server closed the connection.
        }
        if (behavior != End.NONE) {
            closed.countDown();
        }
    }

    private void serve(ServerSide connection, Socket socket, End behavior) throws IOException, InterruptedException {
        for (int number = 1; connection.awaitRequest(); number++) {
            if (number == 2 && behavior == End.CLOSED_UNREAD) {
                connection.sendGoAway();
                if (http2) {
                    // Closing a socket with unread data sends a reset, which can fail the client's write before the
                    // client has read the GOAWAY. The client then cannot know that its request was rejected.
                    socket.shutdownOutput();
                    socket.getInputStream().transferTo(OutputStream.nullOutputStream());
                }
                return;
            }
            connection.readRequest();
            requestCount.incrementAndGet();
            if (number == 2 && behavior == End.RESET_AFTER_READING) {
                socket.setSoLinger(true, 0);
                return;
            }
            connection.respond(number == 2 && behavior == End.REQUEST_TIMEOUT ? 408 : 200, behavior == End.ANNOUNCED);
            switch (behavior) {
                case CLOSED -> {
                    connection.sendGoAway();
                    return;
                }
                case ANNOUNCED -> {
                    socket.getInputStream().transferTo(OutputStream.nullOutputStream());
                    return;
                }
                case SILENT -> stopped.await();
                default -> {}
            }
        }
    }

    /** The server side of a connection, for one protocol. */
    interface ServerSide {
        /** Waits until a request starts. Returns false if the connection closes first. */
        boolean awaitRequest() throws IOException;

        /** Reads the rest of the current request. */
        void readRequest() throws IOException;

        /** Sends a response without a body. */
        void respond(int status, boolean last) throws IOException;

        /** Tells the client that no further request was accepted, if the protocol supports that. */
        void sendGoAway() throws IOException;
    }

    private static void start(Runnable task) {
        Thread thread = new Thread(task, "ending-server");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        stopped.countDown();
        server.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
