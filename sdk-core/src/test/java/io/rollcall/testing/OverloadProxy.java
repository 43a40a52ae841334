package io.rollcall.testing;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.Closeable;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;

/**
 * A loopback proxy that makes a registry slow, unavailable or rate-limited, and counts its requests. An HTTP/1.1
 * request above the limit gets status 503. With any other protocol, each read from a client counts as a request, and
 * waits for its turn. This class is thread-safe.
 */
public final class OverloadProxy implements AutoCloseable {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final Pattern REQUEST_LINE = Pattern.compile("(GET|PUT|POST|DELETE) /");
    private static final byte[] REJECTION =
            "HTTP/1.1 503 Service Unavailable\r\nContent-Length: 0\r\nConnection: close\r\n\r\n".getBytes(US_ASCII);
    private static final long BURST_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<ServerSocket> listeners = new ArrayList<>();
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final AtomicLong requests = new AtomicLong();
    private volatile long delayNanos;
    private volatile boolean down;
    private long nanosPerRequest;
    private long busyUntilNanos = System.nanoTime();

    /** Data that is waiting to be forwarded. An empty array ends the stream. */
    private record Chunk(byte[] data, long dueNanos) {}

    /** Starts a proxy whose ports have the same distances from each other as {@code targetPorts}. */
    public OverloadProxy(List<Integer> targetPorts) throws IOException {
        while (listeners.size() < targetPorts.size()) {
            int offset = targetPorts.get(listeners.size()) - targetPorts.get(0);
            try {
                listeners.add(new ServerSocket(offset == 0 ? 0 : port() + offset, 500, LOOPBACK));
            } catch (BindException | IllegalArgumentException portUnavailable) {
                closeAll(listeners);
                listeners.clear();
            }
        }
        for (ServerSocket listener : listeners) {
            threads.submit(() -> acceptConnections(listener, targetPorts.get(listeners.indexOf(listener))));
        }
    }

    /** Returns the port that leads to the first target port. */
    public int port() {
        return listeners.get(0).getLocalPort();
    }

    /** Returns the number of requests so far, including the rejected requests. */
    public long requests() {
        return requests.get();
    }

    /** Delays all data from the registry. */
    public void delayResponses(Duration delay) {
        delayNanos = delay.toNanos();
    }

    /** Closes all connections, and rejects all requests. */
    public void startOutage() throws IOException {
        down = true;
        closeAll(sockets);
    }

    /** Ends the outage, but handles only the given number of requests per second. */
    public synchronized void resumeWithLimit(double requestsPerSecond) {
        nanosPerRequest = (long) (1e9 / requestsPerSecond);
        down = false;
    }

    private Void acceptConnections(ServerSocket listener, int targetPort) throws IOException {
        while (true) {
            Socket client = listener.accept();
            Socket server = new Socket(LOOPBACK, targetPort);
            client.setTcpNoDelay(true);
            server.setTcpNoDelay(true);
            sockets.removeIf(Socket::isClosed);
            sockets.addAll(List.of(client, server));
            BlockingQueue<Chunk> responses = new LinkedBlockingQueue<>();
            threads.submit(() -> forwardRequests(client, server));
            threads.execute(() -> readResponses(server, responses));
            threads.submit(() -> writeResponses(responses, client));
        }
    }

    private Void forwardRequests(Socket client, Socket server) throws IOException, InterruptedException {
        try (client;
                server) {
            boolean isHttp = false;
            for (byte[] data = readChunk(client); data.length > 0; data = readChunk(client)) {
                boolean startsHttpRequest =
                        REQUEST_LINE.matcher(new String(data, US_ASCII)).lookingAt();
                isHttp |= startsHttpRequest;
                if (startsHttpRequest && !tryAdmitRequest()) {
                    client.getOutputStream().write(REJECTION);
                    break;
                }
                if (!isHttp) {
                    if (down) {
                        break;
                    }
                    TimeUnit.NANOSECONDS.sleep(queueRequest());
                }
                server.getOutputStream().write(data);
            }
            return null;
        }
    }

    private synchronized boolean tryAdmitRequest() {
        if (down || busyUntilNanos - System.nanoTime() > BURST_NANOS) {
            requests.incrementAndGet();
            return false;
        }
        queueRequest();
        return true;
    }

    /** Takes capacity for one request, and returns how long the request must wait, in nanoseconds. */
    private synchronized long queueRequest() {
        requests.incrementAndGet();
        long now = System.nanoTime();
        long backlogNanos = Math.max(0, busyUntilNanos - now);
        busyUntilNanos = now + backlogNanos + nanosPerRequest;
        return backlogNanos - BURST_NANOS;
    }

    private void readResponses(Socket server, BlockingQueue<Chunk> responses) {
        byte[] data;
        do {
            data = readChunk(server);
            responses.add(new Chunk(data, System.nanoTime() + delayNanos));
        } while (data.length > 0);
    }

    private static Void writeResponses(BlockingQueue<Chunk> responses, Socket client)
            throws IOException, InterruptedException {
        try (client) {
            for (Chunk chunk = responses.take(); chunk.data.length > 0; chunk = responses.take()) {
                TimeUnit.NANOSECONDS.sleep(chunk.dueNanos - System.nanoTime());
                client.getOutputStream().write(chunk.data);
            }
            return null;
        }
    }

    private static byte[] readChunk(Socket socket) {
        byte[] buffer = new byte[16_384];
        try {
            return Arrays.copyOf(buffer, Math.max(0, socket.getInputStream().read(buffer)));
        } catch (IOException closed) {
            return new byte[0];
        }
    }

    private static void closeAll(Iterable<? extends Closeable> resources) throws IOException {
        for (Closeable resource : resources) {
            resource.close();
        }
    }

    @Override
    public void close() throws IOException {
        closeAll(listeners);
        closeAll(sockets);
        threads.shutdownNow();
    }
}
