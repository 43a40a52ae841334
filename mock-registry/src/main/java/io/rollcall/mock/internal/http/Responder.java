package io.rollcall.mock.internal.http;

import io.rollcall.mock.internal.dialect.BoundedOutput;
import io.rollcall.mock.internal.http.ProblemDetail.Kind;
import io.rollcall.mock.internal.push.UnsentBytes;
import io.rollcall.mock.internal.server.AdmittedConnection;
import io.rollcall.mock.internal.server.ConnectionGate;
import io.rollcall.mock.internal.server.Deadlines;
import io.rollcall.mock.internal.store.SharedBytes;
import io.undertow.io.IoCallback;
import io.undertow.io.Sender;
import io.undertow.server.Connectors;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.AttachmentKey;
import io.undertow.util.Headers;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.xnio.IoUtils;

/** Sends non-streaming responses, and enforces their memory limit and deadline. Immutable. */
public record Responder(JsonWriter json, Deadlines deadlines, UnsentBytes unsentBytes, ConnectionGate gate) {
    public static final String JSON = "application/json";
    static final String PROBLEM = "application/problem+json";

    private static final int LARGE_BODY_BYTES = 16 * 1024;
    private static final int FIRST_PART_BYTES = 1024;

    private static final AttachmentKey<ReservationSlot> RESERVATION_SLOT = AttachmentKey.create(ReservationSlot.class);
    private static final AttachmentKey<Boolean> TRUNCATED = AttachmentKey.create(Boolean.class);

    /** Serializes and sends a JSON response. */
    public void sendJson(HttpServerExchange exchange, int status, Consumer<OutputStream> body) {
        write(exchange, status, JSON, body);
    }

    /**
     * Serializes and sends a body that no other response shares. Each time the buffer has to grow, this method first
     * reserves the additional memory.
     */
    public void write(HttpServerExchange exchange, int status, String type, Consumer<OutputStream> body) {
        BoundedOutput bytes = new BoundedOutput(size -> reserveMemory(exchange, exchange, size));
        body.accept(bytes);
        send(exchange, status, type, bytes.asByteBuffer());
    }

    /** Sends an existing byte array, which other responses may share. */
    public void sendBytes(HttpServerExchange exchange, int status, String type, byte[] body) {
        reserveMemory(exchange, body, body.length);
        send(exchange, status, type, ByteBuffer.wrap(body));
    }

    /**
     * Sends a JSON body that all clients share.
     *
     * @param sharedBytes an object that identifies the body, so that its memory is counted only once
     * @param size an upper bound on the body size, in bytes
     * @param body a function that serializes the body or returns the cached bytes
     */
    public void sendJson(HttpServerExchange exchange, SharedBytes sharedBytes, long size, Supplier<ByteBuffer> body) {
        reserveMemory(exchange, sharedBytes, size);
        send(exchange, 200, JSON, body.get());
    }

    void sendProblem(HttpServerExchange exchange, ProblemDetail problem) {
        if (canRespond(exchange)) {
            write(exchange, problem.kind().status(), PROBLEM, json.problem(problem));
        } else {
            exchange.endExchange();
        }
    }

    /**
     * Sends an error response and closes the connection. The rest of the request is read and discarded first. Closing a
     * socket with unread data would cause a TCP reset, and the client could then lose the response.
     */
    void sendProblemAndClose(HttpServerExchange exchange, ProblemDetail problem) {
        if (!canRespond(exchange)) {
            IoUtils.safeClose(exchange.getConnection());
            return;
        }
        gate.dropFurtherInput(exchange);
        exchange.setPersistent(false);
        Connectors.terminateRequest(exchange);
        sendProblem(exchange, problem);
    }

    /** Marks the response for truncation, which an injected fault has requested. */
    static void truncate(HttpServerExchange exchange) {
        exchange.putAttachment(TRUNCATED, true);
    }

    /** Returns false if the response has already started or the client has disconnected. */
    static boolean canRespond(HttpServerExchange exchange) {
        return !exchange.isResponseStarted()
                && !exchange.isResponseComplete()
                && exchange.getConnection().isOpen();
    }

    public void sendEmpty(HttpServerExchange exchange, int status) {
        exchange.setStatusCode(status);
        // Undertow discards the unread rest of the request after sending the response.
        sendWithTimeout(exchange, () -> exchange.getResponseSender().close(IoCallback.END_EXCHANGE));
    }

    /**
     * Sends a response and enforces the response timeout. Most responses are sent completely in one step. A timer is
     * therefore started only if the request or the response is still incomplete.
     */
    private void sendWithTimeout(HttpServerExchange exchange, Runnable send) {
        boolean isRequestComplete = exchange.isRequestComplete();
        if (!isRequestComplete) {
            deadlines.startResponseTimer(exchange);
        }
        send.run();
        if (isRequestComplete && isResponsePending(exchange)) {
            deadlines.startResponseTimer(exchange);
        }
    }

    private static boolean isResponsePending(HttpServerExchange exchange) {
        return !exchange.isResponseComplete() && exchange.getConnection().isOpen();
    }

    private void send(HttpServerExchange exchange, int status, String type, ByteBuffer body) {
        exchange.setStatusCode(status);
        exchange.getResponseHeaders().put(Headers.CONTENT_TYPE, type);
        sendWithTimeout(exchange, () -> {
            if (exchange.getAttachment(TRUNCATED) != null) {
                sendHalf(exchange, body);
            } else if (body.capacity() > LARGE_BODY_BYTES) {
                sendLarge(exchange, body);
            } else {
                exchange.getResponseSender().send(body);
            }
        });
    }

    /**
     * Sends a large body in two parts. The first part is a small copy of the body's first bytes. Undertow keeps a
     * reference to the first buffer until the next response, so a large first buffer would waste memory.
     */
    private static void sendLarge(HttpServerExchange exchange, ByteBuffer body) {
        exchange.setResponseContentLength(body.remaining());
        byte[] firstPart = new byte[Math.min(FIRST_PART_BYTES, body.remaining())];
        body.get(firstPart);
        exchange.getResponseSender().send(ByteBuffer.wrap(firstPart), new IoCallback() {
            @Override
            public void onComplete(HttpServerExchange sentExchange, Sender sender) {
                sender.send(body);
            }

            @Override
            public void onException(HttpServerExchange failedExchange, Sender sender, IOException e) {
                IoCallback.END_EXCHANGE.onException(failedExchange, sender, e);
            }
        });
    }

    /** Declares the full content length, but closes the connection after half of the body. */
    private static void sendHalf(HttpServerExchange exchange, ByteBuffer body) {
        exchange.setResponseContentLength(body.remaining());
        body.limit(body.position() + body.remaining() / 2);
        exchange.getResponseSender().send(body, new IoCallback() {
            @Override
            public void onComplete(HttpServerExchange sentExchange, Sender sender) {
                IoUtils.safeClose(sentExchange.getConnection());
            }

            @Override
            public void onException(HttpServerExchange failedExchange, Sender sender, IOException e) {
                IoUtils.safeClose(failedExchange.getConnection());
            }
        });
    }

    /** Reserves memory for the response, replacing the connection's previous reservation. */
    private void reserveMemory(HttpServerExchange exchange, Object content, long size) {
        ReservationSlot slot = exchange.getConnection().getAttachment(RESERVATION_SLOT);
        if (slot == null) {
            ReservationSlot newSlot = new ReservationSlot();
            exchange.getConnection().putAttachment(RESERVATION_SLOT, newSlot);
            exchange.getConnection().addCloseListener(ignored -> newSlot.release());
            slot = newSlot;
        }
        slot.release();
        UnsentBytes.Reservation reservation = unsentBytes.reserve(
                content, size, () -> AdmittedConnection.close(exchange.getIoThread(), exchange.getConnection()));
        if (reservation == null) {
            throw tooMuchUnsent();
        }
        slot.reservation = reservation;
    }

    /** Releases the memory reservation after the response is sent or the client disconnects. */
    public static void releaseReservation(HttpServerExchange exchange) {
        ReservationSlot slot = exchange.getConnection().getAttachment(RESERVATION_SLOT);
        if (slot != null) {
            slot.release();
        }
    }

    private ProblemException tooMuchUnsent() {
        return new ProblemException(
                Kind.TOO_MUCH_UNSENT,
                "response",
                "unread responses of other clients have used up the memory",
                "at most " + unsentBytes.maxBytes() + " bytes of unread responses",
                "Try again in a second.");
    }

    /** The memory reservation for a connection's current response. */
    private static final class ReservationSlot {
        private volatile UnsentBytes.@Nullable Reservation reservation;

        private void release() {
            UnsentBytes.Reservation currentReservation = reservation;
            if (currentReservation != null) {
                currentReservation.release();
            }
        }
    }
}
