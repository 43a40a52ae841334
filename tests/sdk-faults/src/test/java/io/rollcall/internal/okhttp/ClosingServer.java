package io.rollcall.internal.okhttp;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rollcall.model.ServiceInstance;
import io.rollcall.testing.Certificate;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ServerSocketFactory;

/**
 * An HTTP/1.1 server that closes connections either after each response or when {@link #closeIdle()} is called. It
 * responds with status 200 and its port.
 *
 * <p><b>Concurrency.</b> Each connection has its own thread.
 */
final class ClosingServer implements AutoCloseable {
    private final ServerSocket server;
    private final boolean secure;
    private final boolean closesAfterResponse;
    private final String finalResponse;
    private final List<Socket> openSockets = new CopyOnWriteArrayList<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final AtomicInteger connections = new AtomicInteger();
    private final AtomicInteger closedConnections = new AtomicInteger();
    private volatile CountDownLatch arrivals = new CountDownLatch(0);

    private ClosingServer(
            ServerSocketFactory sockets, boolean secure, boolean closesAfterResponse, String finalResponse)
            throws IOException {
        this.server = sockets.createServerSocket(0, 50, InetAddress.getLoopbackAddress());
        this.secure = secure;
        this.closesAfterResponse = closesAfterResponse;
        this.finalResponse = finalResponse;
        start(this::accept);
    }

    /** Closes each connection after its first response. */
    public static ClosingServer afterEachResponse() throws IOException {
        return new ClosingServer(ServerSocketFactory.getDefault(), false, true, "");
    }

    /** Serves TLS and closes each connection after its first response. */
    public static ClosingServer afterEachResponse(Certificate certificate) throws IOException {
        return new ClosingServer(certificate.context().getServerSocketFactory(), true, true, "");
    }

    /** Closes connections on {@link #closeIdle()}. */
    public static ClosingServer onDemand() throws IOException {
        return new ClosingServer(ServerSocketFactory.getDefault(), false, false, "");
    }

    /** Serves TLS and closes connections on {@link #closeIdle()}. */
    public static ClosingServer onDemand(Certificate certificate) throws IOException {
        return new ClosingServer(certificate.context().getServerSocketFactory(), true, false, "");
    }

    /** Sends a 408 after the first response and then closes the connection, as HAProxy does with idle connections. */
    public static ClosingServer with408() throws IOException {
        return new ClosingServer(
                ServerSocketFactory.getDefault(),
                false,
                true,
                "HTTP/1.1 408 Request Timeout\r\nContent-Length: 0\r\nConnection: close\r\n\r\n");
    }

    /** Returns a builder for an instance with this server's address. */
    public ServiceInstance.Builder instance(String service) {
        return ServiceInstance.named(service)
                .host(server.getInetAddress().getHostAddress())
                .port(server.getLocalPort())
                .secure(secure);
    }

    /** Returns the method and path of each request so far, such as {@code GET /}. */
    public List<String> requests() {
        return List.copyOf(requests);
    }

    /** Returns the number of accepted connections. */
    public int connections() {
        return connections.get();
    }

    /** Returns the number of closed connections. */
    public int closedConnections() {
        return closedConnections.get();
    }

    /** Delays the responses to the next {@code requests} requests until all those requests have arrived. */
    public void holdResponsesUntil(int requests) {
        arrivals = new CountDownLatch(requests);
    }

    /** Closes all connections; none may have a request in progress. */
    public void closeIdle() throws IOException {
        for (Socket socket : openSockets) {
            socket.close();
        }
    }

    private void accept() {
        try {
            while (true) {
                Socket socket = server.accept();
                connections.incrementAndGet();
                openSockets.add(socket);
                start(() -> serve(socket));
            }
        } catch (IOException e) {
            // The server socket was closed because the test is over.
        }
    }

    private void serve(Socket socket) {
        try (socket) {
            BufferedReader in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
            boolean keepOpen = true;
            while (keepOpen) {
                String request = in.readLine();
                if (request == null) {
                    break;
                }
                skipHeadersAndBody(in);
                requests.add(request.replace(" HTTP/1.1", ""));
                arrivals.countDown();
                arrivals.await();
                String body = Integer.toString(server.getLocalPort());
                socket.getOutputStream()
                        .write(("HTTP/1.1 200 OK\r\nContent-Length: " + body.length() + "\r\n\r\n" + body + "")
                                .getBytes(UTF_8));
                keepOpen = !closesAfterResponse;
            }
            socket.getOutputStream().write(finalResponse.getBytes(UTF_8));
        } catch (IOException | InterruptedException e) {
            // Closed by either side.
        } finally {
            openSockets.remove(socket);
            closedConnections.incrementAndGet();
        }
    }

    private static void skipHeadersAndBody(BufferedReader in) throws IOException {
        long length = 0;
        for (String line = in.readLine(); line != null && !line.isEmpty(); line = in.readLine()) {
            if (line.toLowerCase(Locale.ROOT).startsWith("content-length:")) {
                length = Long.parseLong(line.substring(line.indexOf(':') + 1).trim());
            }
        }
        for (long i = 0; i < length; i++) {
            if (in.read() < 0) {
                return;
            }
        }
    }

    private static void start(Runnable task) {
        Thread thread = new Thread(task, "closing-server");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        server.close();
        closeIdle();
    }
}
