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
    private static final int SHOWN = 1_500;
    private static final String GOOD = "GET /readyz HTTP/1.1\r\nHost: localhost\r\n\r\n";

    private final List<byte[]> pieces;
    private final int before;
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

    private Conversation(List<byte[]> pieces, int before, End end, boolean mayBeHead) {
        this.pieces = pieces;
        this.before = before;
        this.end = end;
        this.mayBeHead = mayBeHead;
    }

    static Conversation of(long seed) {
        Chance chance = new Chance(seed);
        int before = chance.oneIn(4) ? chance.of(1, 2, 10, 40) : 0;
        byte[] hostile = HostileRequest.of(chance).bytes();
        String after = chance.oneIn(4) ? GOOD.repeat(chance.of(1, 3, 20)) : "";
        byte[] all =
                new Output().add(GOOD.repeat(before)).add(hostile).add(after).bytes();
        boolean mayBeHead = new String(all, StandardCharsets.ISO_8859_1).contains("HEAD");
        End end = hostile.length == 0 || mayBeHead
                ? End.HALF_CLOSE
                : chance.of(End.HALF_CLOSE, End.HALF_CLOSE, End.HALF_CLOSE, End.WAIT, End.WAIT, End.RESET, End.CLOSE);
        return new Conversation(cut(chance, all), before, end, mayBeHead);
    }

    private static List<byte[]> cut(Chance chance, byte[] all) {
        List<byte[]> pieces = new ArrayList<>();
        int longest = chance.oneIn(4) ? chance.of(1, 7, 100, 5_000) : all.length;
        int at = 0;
        while (at < all.length) {
            // The first pieces are short. All remaining bytes are sent as one piece.
            int length = pieces.size() > 50 ? all.length - at : Math.min(all.length - at, 1 + chance.below(longest));
            pieces.add(new Output().add(all, at, length).bytes());
            at += length;
        }
        return pieces;
    }

    /** Returns whether the client reads the responses. */
    boolean expectsAnswer() {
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
    Outcome with(int port, Duration deadline, ScheduledExecutorService watchdog) {
        List<Integer> statuses = new ArrayList<>();
        AtomicBoolean late = new AtomicBoolean();
        try (Socket socket = new Socket()) {
            socket.setTcpNoDelay(true);
            socket.connect(new InetSocketAddress("127.0.0.1", port), (int) deadline.toMillis());
            ScheduledFuture<?> timer = watchdog.schedule(
                    () -> {
                        late.set(true);
                        close(socket);
                    },
                    deadline.toMillis(),
                    TimeUnit.MILLISECONDS);
            try {
                return new Outcome(statuses, talk(socket, statuses));
            } finally {
                timer.cancel(false);
            }
        } catch (IOException e) {
            return new Outcome(statuses, late.get() ? "neither answered nor closed in " + deadline : faultOf(e));
        }
    }

    private static @Nullable String faultOf(IOException e) {
        // The registry may close the connection after a malformed request. Further writes then cause a reset.
        boolean reset = e instanceof SocketException && !(e instanceof java.net.ConnectException);
        return reset ? null : e.toString();
    }

    private @Nullable String talk(Socket socket, List<Integer> statuses) throws IOException {
        boolean reset = !send(socket);
        if (end == End.RESET || end == End.CLOSE) {
            socket.setSoLinger(end == End.RESET, 0);
            return null;
        }
        if (end == End.HALF_CLOSE && !reset) {
            socket.shutdownOutput();
        }
        ResponseReader reader = new ResponseReader(socket.getInputStream(), mayBeHead);
        int answers = 0;
        try {
            for (Response response = reader.next(); response != null; response = reader.next()) {
                statuses.add(response.status());
                String fault = Verdict.on(response, mayBeHead);
                if (fault != null) {
                    return fault;
                }
                answers += response.isFinal() ? 1 : 0;
                if (response.isStream() || end == End.WAIT && answers > before) {
                    return null;
                }
            }
            return null;
        } catch (EOFException cutOff) {
            return reset ? null : "response cut off: " + cutOff.getMessage();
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
        } catch (SocketException closed) {
            if (socket.isClosed()) {
                throw closed;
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
        Output all = new Output();
        pieces.forEach(all::add);
        String text = new String(all.bytes(), StandardCharsets.ISO_8859_1);
        String squeezed = text.replace(GOOD, "<good>\n").replaceAll("(.{1,4}?)\\1{20,}", "$1$1…");
        String shown = squeezed.length() > SHOWN ? squeezed.substring(0, SHOWN) + "…" : squeezed;
        return end + " after " + before + " good ones, " + text.length() + " bytes in " + pieces.size() + " pieces:\n"
                + shown.replace("\r", "\\r")
                        .replace("\n", "\\n\n")
                        .replaceAll("[\\x00-\\x09\\x0b-\\x1f\\x7f-\\xff]", "?");
    }
}
