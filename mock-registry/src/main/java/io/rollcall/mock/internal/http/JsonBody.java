package io.rollcall.mock.internal.http;

import io.rollcall.mock.internal.http.ProblemDetail.Kind;
import io.rollcall.mock.internal.server.BodyTooLargeException;
import io.rollcall.mock.internal.server.ConnectionGate;
import io.rollcall.mock.internal.server.Deadlines;
import io.rollcall.mock.internal.server.RequestLimits;
import io.undertow.connector.PooledByteBuffer;
import io.undertow.server.Connectors;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.Headers;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.xnio.channels.StreamSourceChannel;

/**
 * Reads a size-limited request body on the I/O thread. Unlike Undertow's receiver, this class detects truncated bodies
 * and does not preallocate the declared length. Immutable.
 *
 * @param errors the handler for exceptions from callbacks
 */
public record JsonBody(ErrorHandler errors, ConnectionGate gate, Deadlines deadlines) {
    /** Handles a request whose body has been received. */
    public interface BodyHandler {
        void handle(HttpServerExchange exchange, byte[] body) throws Exception;
    }

    public void receive(HttpServerExchange exchange, BodyHandler handler) throws Exception {
        receiveAny(exchange, (completeExchange, bytes) -> {
            checkType(completeExchange, bytes);
            handler.handle(completeExchange, bytes);
        });
    }

    /** Reads a body without checking its content type. */
    public void receiveAny(HttpServerExchange exchange, BodyHandler handler) throws Exception {
        if (exchange.getRequestContentLength() > RequestLimits.MAX_BODY_BYTES) {
            throw tooLarge();
        }
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        StreamSourceChannel channel = exchange.isRequestComplete() ? null : exchange.getRequestChannel();
        if (channel == null || read(exchange, channel, body)) {
            onBodyReceived(exchange, body, handler);
            return;
        }
        deadlines.startBodyTimer(
                exchange,
                () -> errors.run(exchange, () -> {
                    throw new ProblemException(
                                    Kind.BODY_TOO_SLOW,
                                    "body: timed out before the whole body had arrived",
                                    "Retry with a complete request.")
                            .withConnectionClose();
                }));
        channel.getReadSetter().set(readableChannel -> continueReading(exchange, readableChannel, body, handler));
        channel.resumeReads();
    }

    private void continueReading(
            HttpServerExchange exchange, StreamSourceChannel channel, ByteArrayOutputStream body, BodyHandler handler) {
        Connectors.executeRootHandler(
                ignored -> errors.run(exchange, () -> {
                    if (!Responder.canRespond(exchange)) {
                        // While a connection is closing, Undertow can still report readable data after the last
                        // response. Stop reading in that case.
                        channel.suspendReads();
                    } else if (read(exchange, channel, body)) {
                        onBodyReceived(exchange, body, handler);
                    } else {
                        channel.resumeReads();
                    }
                }),
                exchange);
    }

    /** Reads the available data, and returns whether the body is complete. */
    private static boolean read(HttpServerExchange exchange, StreamSourceChannel channel, ByteArrayOutputStream body) {
        try (PooledByteBuffer pooledBuffer =
                exchange.getConnection().getByteBufferPool().allocate()) {
            ByteBuffer buffer = pooledBuffer.getBuffer();
            while (true) {
                buffer.clear();
                int count = channel.read(buffer);
                if (count <= 0) {
                    return count < 0;
                }
                if (body.size() + count > RequestLimits.MAX_BODY_BYTES) {
                    throw tooLarge();
                }
                buffer.flip();
                byte[] bytes = new byte[count];
                buffer.get(bytes);
                body.writeBytes(bytes);
            }
        } catch (BodyTooLargeException e) {
            throw tooLarge().withConnectionClose();
        } catch (IOException e) {
            throw new ProblemException(
                            Kind.MALFORMED_BODY,
                            "body: cut off before its end, or its chunked encoding is invalid",
                            "Retry with a complete request.")
                    .withConnectionClose();
        }
    }

    private void onBodyReceived(HttpServerExchange exchange, ByteArrayOutputStream body, BodyHandler handler)
            throws Exception {
        gate.markServing(exchange);
        handler.handle(exchange, body.toByteArray());
    }

    private static void checkType(HttpServerExchange exchange, byte[] body) {
        String type = exchange.getRequestHeaders().getFirst(Headers.CONTENT_TYPE);
        if (body.length > 0 && !isJson(type)) {
            throw new ProblemException(
                    Kind.UNSUPPORTED_MEDIA_TYPE,
                    "Content-Type",
                    type == null ? "missing" : ProblemDetail.displayText(type),
                    "application/json",
                    "Send the body as JSON, with Content-Type: application/json.");
        }
    }

    private static boolean isJson(@Nullable String type) {
        if (type == null) {
            return false;
        }
        int semicolon = type.indexOf(';');
        String mediaType = semicolon < 0 ? type : type.substring(0, semicolon);
        return mediaType.trim().equalsIgnoreCase("application/json");
    }

    private static ProblemException tooLarge() {
        return new ProblemException(
                Kind.BODY_TOO_LARGE,
                "body",
                "larger than " + RequestLimits.MAX_BODY_BYTES + " bytes",
                "at most " + RequestLimits.MAX_BODY_BYTES + " bytes",
                "Send less metadata.");
    }
}
