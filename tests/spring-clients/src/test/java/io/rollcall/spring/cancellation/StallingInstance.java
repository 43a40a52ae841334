package io.rollcall.spring.cancellation;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * An instance that stalls a request for {@code /stalled} at one stage. Its response is larger than the sockets'
 * buffers, so the instance stays busy until the client reads the response or closes the connection. Thread-safe.
 */
final class StallingInstance implements AutoCloseable {
    static final byte[] LARGE_BODY = new byte[8 << 20];

    final CompletableFuture<Boolean> requestReceived = new CompletableFuture<>();
    final AtomicInteger stalledRequests = new AtomicInteger();
    final AtomicInteger activeRequests = new AtomicInteger();
    private final CountDownLatch resumed = new CountDownLatch(1);
    private final ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Stage stage;

    StallingInstance(Stage stage) throws IOException {
        this.stage = stage;
        if (stage == Stage.CONNECTING) {
            // On Linux, two connections fill a backlog of one, and the next connection waits.
            sockets.add(new Socket(server.getInetAddress(), server.getLocalPort()));
            sockets.add(new Socket(server.getInetAddress(), server.getLocalPort()));
        }
        threads.submit(this::acceptConnections);
    }

    String url() {
        return "http://127.0.0.1:" + server.getLocalPort();
    }

    void resume() {
        resumed.countDown();
    }

    private Void acceptConnections() throws Exception {
        stallAt(Stage.CONNECTING);
        while (true) {
            Socket socket = server.accept();
            sockets.add(socket);
            threads.submit(() -> serve(socket));
        }
    }

    private Void serve(Socket socket) throws Exception {
        try (socket) {
            socket.setSendBufferSize(65_536);
            BufferedReader in = new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));
            for (String request = in.readLine(); request != null; request = in.readLine()) {
                in.lines().takeWhile(header -> !header.isEmpty()).forEach(header -> {});
                activeRequests.incrementAndGet();
                try {
                    respond(request, in, socket.getOutputStream());
                } finally {
                    activeRequests.decrementAndGet();
                }
            }
        }
        return null;
    }

    private void respond(String request, BufferedReader in, OutputStream out) throws Exception {
        if (!request.contains("/stalled ")) {
            stallAt(Stage.QUEUED);
            writeHeaders(out, "200 OK", 0);
            return;
        }
        stalledRequests.incrementAndGet();
        requestReceived.complete(true);
        stallAt(Stage.SENDING, Stage.WAITING, Stage.ATTEMPT_TIMEOUT);
        in.skip(request.startsWith("POST") ? LARGE_BODY.length : 0);
        if (stage == Stage.RETRY_DELAY) {
            writeHeaders(out, "503 Service Unavailable\r\nRetry-After: 200", LARGE_BODY.length);
        } else {
            writeHeaders(out, "200 OK", LARGE_BODY.length);
        }
        out.write(LARGE_BODY, 0, 1000);
        stallAt(Stage.BODY);
        out.write(LARGE_BODY, 1000, LARGE_BODY.length - 1000);
    }

    private static void writeHeaders(OutputStream out, String status, int length) throws IOException {
        out.write(("HTTP/1.1 " + status + "\r\nContent-Length: " + length + "\r\n\r\n").getBytes(US_ASCII));
    }

    private void stallAt(Stage... stages) throws InterruptedException {
        if (List.of(stages).contains(stage)) {
            resumed.await();
        }
    }

    @Override
    public void close() throws IOException {
        threads.shutdownNow();
        server.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
