package io.rollcall.mock.fuzz;

import io.rollcall.mock.fuzz.ResponseReader.Response;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The data that a client sends on one connection, and how the client ends the connection. The data is one malicious
 * request, optionally surrounded by valid requests, and may be sent in pieces. Immutable.
 */
final class Conversation {
    private static final int MAX_DISPLAY_LENGTH = 1_500;
    private static final String VALID_REQUEST = "GET /readyz HTTP/1.1\r\nHost: localhost\r\n\r\n";

    private final List<byte[]> pieces;
    private final int leadingRequests;
    private final End end;
    private final boolean mayBeHead;

    /** What the client does when it has sent everything. */
    enum End {
        /** Closes the output, so the registry must respond to all requests and close the connection. */
        HALF_CLOSE,
        /** Waits until the registry responds to the malicious request or closes the connection. */
        WAIT,
        /** Resets the connection without reading. */
        RESET,
        /** Closes the connection without reading. */
        CLOSE
    }

    private Conversation(List<byte[]> pieces, int leadingRequests, End end, boolean mayBeHead) {
        this.pieces = pieces;
        this.leadingRequests = leadingRequests;
        this.end = end;
        this.mayBeHead = mayBeHead;
    }

    static Conversation of(long seed) {
        SeededRandom random = new SeededRandom(seed);
        int leadingRequests = random.oneIn(4) ? random.pick(1, 2, 10, 40) : 0;
        byte[] hostileRequest = HostileRequest.of(random).bytes();
        String trailingRequests = random.oneIn(4) ? VALID_REQUEST.repeat(random.pick(1, 3, 20)) : "";
        byte[] data = new Output()
                .add(VALID_REQUEST.repeat(leadingRequests))
                .add(hostileRequest)
                .add(trailingRequests)
                .bytes();
        boolean mayBeHead = new String(data, StandardCharsets.ISO_8859_1).contains("HEAD");
        End end = hostileRequest.length == 0 || mayBeHead
                ? End.HALF_CLOSE
                : random.pick(End.HALF_CLOSE, End.HALF_CLOSE, End.HALF_CLOSE, End.WAIT, End.WAIT, End.RESET, End.CLOSE);
        return new Conversation(split(random, data), leadingRequests, end, mayBeHead);
    }

    private static List<byte[]> split(SeededRandom random, byte[] data) {
        List<byte[]> pieces = new ArrayList<>();
        int maxLength = random.oneIn(4) ? random.pick(1, 7, 100, 5_000) : data.length;
        int offset = 0;
        while (offset < data.length) {
            // The first pieces are short. All remaining bytes are sent as one piece.
            int length = pieces.size() > 50
                    ? data.length - offset
                    : Math.min(data.length - offset, 1 + random.nextInt(maxLength));
            pieces.add(new Output().add(data, offset, length).bytes());
            offset += length;
        }
        return pieces;
    }

    /** Returns whether the client reads the responses. */
    boolean expectsResponse() {
        return end == End.HALF_CLOSE || end == End.WAIT;
    }

    /**
     * The result of a conversation.
     *
     * @param statuses the status codes of all responses
     * @param fault what the registry did wrong, or null
     */
    record Outcome(List<Integer> statuses, @Nullable String fault) {}

    /** Runs the conversation against the registry at {@code port}. */
    Outcome run(int port, Duration deadline, ScheduledExecutorService watchdog) {
        List<Integer> statuses = new ArrayList<>();
        AtomicBoolean timedOut = new AtomicBoolean();
        try (Socket socket = new Socket()) {
            socket.setTcpNoDelay(true);
            socket.connect(new InetSocketAddress("127.0.0.1", port), (int) deadline.toMillis());
            ScheduledFuture<?> timer = watchdog.schedule(
                    () -> {
                        timedOut.set(true);
                        close(socket);
                    },
                    deadline.toMillis(),
                    TimeUnit.MILLISECONDS);
            try {
                return new Outcome(statuses, exchange(socket, statuses));
            } finally {
                timer.cancel(false);
            }
        } catch (IOException e) {
            return new Outcome(statuses, timedOut.get() ? "neither answered nor closed in " + deadline : faultOf(e));
        }
    }

    private static @Nullable String faultOf(IOException e) {
        // The registry may close the connection after a malformed request. Further writes then cause a reset.
        boolean reset = e instanceof SocketException && !(e instanceof java.net.ConnectException);
        return reset ? null : e.toString();
    }

    private @Nullable String exchange(Socket socket, List<Integer> statuses) throws IOException {
        boolean reset = !send(socket);
        if (end == End.RESET || end == End.CLOSE) {
            socket.setSoLinger(end == End.RESET, 0);
            return null;
        }
        if (end == End.HALF_CLOSE && !reset) {
            socket.shutdownOutput();
        }
        ResponseReader reader = new ResponseReader(socket.getInputStream(), mayBeHead);
        int responses = 0;
        try {
            for (Response response = reader.next(); response != null; response = reader.next()) {
                statuses.add(response.status());
                String fault = Verdict.findFault(response, mayBeHead);
                if (fault != null) {
                    return fault;
                }
                responses += response.isFinal() ? 1 : 0;
                if (response.isStream() || end == End.WAIT && responses > leadingRequests) {
                    return null;
                }
            }
            return null;
        } catch (EOFException e) {
            return reset ? null : "response cut off: " + e.getMessage();
        }
    }

    /** Sends all pieces. Returns false if the registry has closed the connection. */
    private boolean send(Socket socket) throws IOException {
        OutputStream out = socket.getOutputStream();
        try {
            for (byte[] piece : pieces) {
                out.write(piece);
            }
            return true;
        } catch (SocketTimeoutException e) {
            throw e;
        } catch (SocketException e) {
            if (socket.isClosed()) {
                throw e;
            }
            return false;
        }
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            // The socket is closed despite the exception.
        }
    }

    /** Returns an abbreviated form of the data to send. */
    @Override
    public String toString() {
        Output data = new Output();
        pieces.forEach(data::add);
        String text = new String(data.bytes(), StandardCharsets.ISO_8859_1);
        String compactText = text.replace(VALID_REQUEST, "<good>\n").replaceAll("(.{1,4}?)\\1{20,}", "$1$1…");
        String excerpt = compactText.length() > MAX_DISPLAY_LENGTH
                ? compactText.substring(0, MAX_DISPLAY_LENGTH) + "…"
                : compactText;
        return end + " after " + leadingRequests + " good ones, " + text.length() + " bytes in " + pieces.size()
                + " pieces:\n"
                + excerpt.replace("\r", "\\r")
                        .replace("\n", "\\n\n")
                        .replaceAll("[\\x00-\\x09\\x0b-\\x1f\\x7f-\\xff]", "?");
    }
}
