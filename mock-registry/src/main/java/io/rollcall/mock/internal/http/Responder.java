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
public record Responder(JsonWriter json, Deadlines deadlines, UnsentBytes unsent, ConnectionGate gate) {
    public static final String JSON = "application/json";
    static final String PROBLEM = "application/problem+json";

    private static final int LARGE = 16 * 1024;
    private static final int BEGINNING = 1024;

    private static final AttachmentKey<Unsent> UNSENT = AttachmentKey.create(Unsent.class);
    private static final AttachmentKey<Boolean> TRUNCATED = AttachmentKey.create(Boolean.class);

    /** Serializes and sends a JSON response. */
    public void json(HttpServerExchange exchange, int status, Consumer<OutputStream> body) {
        write(exchange, status, JSON, body);
    }

    /**
     * Serializes and sends a body that no other response shares. Each time the buffer has to grow, this method first
     * reserves the additional memory.
     */
    public void write(HttpServerExchange exchange, int status, String type, Consumer<OutputStream> body) {
        BoundedOutput bytes = new BoundedOutput(size -> hold(exchange, exchange, size));
        body.accept(bytes);
        send(exchange, status, type, bytes.asByteBuffer());
    }

    /** Sends an existing byte array, which other responses may share. */
    public void bytes(HttpServerExchange exchange, int status, String type, byte[] body) {
        hold(exchange, body, body.length);
        send(exchange, status, type, ByteBuffer.wrap(body));
    }

    /**
     * Sends a JSON body that all clients share.
     *
     * @param shared an object that identifies the body, so that its memory is counted only once
     * @param size an upper bound on the body size, in bytes
     * @param body a function that serializes the body or returns the cached bytes
     */
    public void json(HttpServerExchange exchange, SharedBytes shared, long size, Supplier<ByteBuffer> body) {
        hold(exchange, shared, size);
        send(exchange, 200, JSON, body.get());
    }

    void problem(HttpServerExchange exchange, ProblemDetail problem) {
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
    void problemAndClose(HttpServerExchange exchange, ProblemDetail problem) {
        if (!canRespond(exchange)) {
            IoUtils.safeClose(exchange.getConnection());
            return;
        }
        gate.dropRest(exchange);
        exchange.setPersistent(false);
        Connectors.terminateRequest(exchange);
        problem(exchange, problem);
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

    public void empty(HttpServerExchange exchange, int status) {
        exchange.setStatusCode(status);
        // Undertow discards the unread rest of the request after sending the response.
        sendWithTimeout(exchange, () -> exchange.getResponseSender().close(IoCallback.END_EXCHANGE));
    }

    /**
     * Sends a response and enforces the response timeout. Most responses are sent completely in one step. A timer is
     * therefore started only if the request or the response is still incomplete.
     */
    private void sendWithTimeout(HttpServerExchange exchange, Runnable send) {
        boolean isWholeRequest = exchange.isRequestComplete();
        if (!isWholeRequest) {
            deadlines.awaitResponse(exchange);
        }
        send.run();
        if (isWholeRequest && canBeAwaited(exchange)) {
            deadlines.awaitResponse(exchange);
        }
    }

    private static boolean canBeAwaited(HttpServerExchange exchange) {
        return !exchange.isResponseComplete() && exchange.getConnection().isOpen();
    }

    private void send(HttpServerExchange exchange, int status, String type, ByteBuffer body) {
        exchange.setStatusCode(status);
        exchange.getResponseHeaders().put(Headers.CONTENT_TYPE, type);
        sendWithTimeout(exchange, () -> {
            if (exchange.getAttachment(TRUNCATED) != null) {
                sendHalf(exchange, body);
            } else if (body.capacity() > LARGE) {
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
        byte[] beginning = new byte[Math.min(BEGINNING, body.remaining())];
        body.get(beginning);
        exchange.getResponseSender().send(ByteBuffer.wrap(beginning), new IoCallback() {
            @Override
            public void onComplete(HttpServerExchange sent, Sender sender) {
                sender.send(body);
            }

            @Override
            public void onException(HttpServerExchange failed, Sender sender, IOException clientIsGone) {
                IoCallback.END_EXCHANGE.onException(failed, sender, clientIsGone);
            }
        });
    }

    /** Declares the full content length, but closes the connection after half of the body. */
    private static void sendHalf(HttpServerExchange exchange, ByteBuffer body) {
        exchange.setResponseContentLength(body.remaining());
        body.limit(body.position() + body.remaining() / 2);
        exchange.getResponseSender().send(body, new IoCallback() {
            @Override
            public void onComplete(HttpServerExchange sent, Sender sender) {
                IoUtils.safeClose(sent.getConnection());
            }

            @Override
            public void onException(HttpServerExchange failed, Sender sender, IOException clientIsGone) {
                IoUtils.safeClose(failed.getConnection());
            }
        });
    }

    /** Reserves memory for the response, replacing the connection's previous reservation. */
    private void hold(HttpServerExchange exchange, Object content, long size) {
        Unsent current = exchange.getConnection().getAttachment(UNSENT);
        if (current == null) {
            Unsent created = new Unsent();
            exchange.getConnection().putAttachment(UNSENT, created);
            exchange.getConnection().addCloseListener(closed -> created.release());
            current = created;
        }
        current.release();
        UnsentBytes.Hold hold = unsent.hold(
                content, size, () -> AdmittedConnection.close(exchange.getIoThread(), exchange.getConnection()));
        if (hold == null) {
            throw tooMuchUnsent();
        }
        current.hold = hold;
    }

    /** Releases the memory reservation after the response is sent or the client disconnects. */
    public static void releaseReservation(HttpServerExchange exchange) {
        Unsent current = exchange.getConnection().getAttachment(UNSENT);
        if (current != null) {
            current.release();
        }
    }

    private ProblemException tooMuchUnsent() {
        return new ProblemException(
                Kind.TOO_MUCH_UNSENT,
                "response",
                "unread responses of other clients have used up the memory",
                "at most " + unsent.maximum() + " bytes of unread responses",
                "Try again in a second.");
    }

    /** The memory reservation for a connection's current response. */
    private static final class Unsent {
        private volatile UnsentBytes.@Nullable Hold hold;

        private void release() {
            UnsentBytes.Hold held = hold;
            if (held != null) {
                held.release();
            }
        }
    }
}
