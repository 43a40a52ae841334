package io.rollcall.benchmarks.measure;

import io.rollcall.time.TimeSource;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/**
 * A minimal subscriber that provides the baseline for the cost of receiving a registry event. A dedicated thread reads
 * events from a socket, parses them with Jackson's streaming parser, and discards them.
 */
final class ParsingCaller extends Caller {
    static final String THREAD_NAME = "floor";

    private static final JsonFactory JSON = new JsonFactory();

    /** The request uses HTTP/1.0, so that the response body has no chunked encoding. */
    private static final byte[] REQUEST = ("GET /services/events?service=" + Changes.SERVICE
                    + "&changes=true HTTP/1.0\r\nHost: localhost\r\n\r\n")
            .getBytes(StandardCharsets.US_ASCII);

    private final Socket socket;
    private byte[] buffer = new byte[1 << 16];
    private int length;

    ParsingCaller(URI registry, Changes changes, TimeSource time) throws IOException {
        super(changes, time);
        this.socket = new Socket(registry.getHost(), registry.getPort());
        socket.getOutputStream().write(REQUEST);
        Thread thread = new Thread(this::readEvents, THREAD_NAME);
        thread.setDaemon(true);
        thread.start();
    }

    private void readEvents() {
        try (InputStream in = socket.getInputStream()) {
            for (int count; (count = in.read(buffer, length, buffer.length - length)) > 0; ) {
                length += count;
                if (buffer[length - 1] == '\n' && buffer[length - 2] == '\n') {
                    parseEvents();
                    length = 0;
                } else if (length == buffer.length) {
                    buffer = Arrays.copyOf(buffer, 2 * length);
                }
            }
        } catch (IOException closed) {
            // Closing this caller closes the socket, which ends the read.
        }
    }

    private void parseEvents() {
        for (int offset = 0; offset < length; offset++) {
            if (buffer[offset] == '{') {
                offset += parse(offset);
            }
        }
    }

    /** Parses the JSON object at {@code start} and returns its length. */
    private int parse(int start) {
        try (JsonParser json = JSON.createParser(ObjectReadContext.empty(), buffer, start, length - start)) {
            long revision = 0;
            int depth = 0;
            do {
                JsonToken token = json.nextToken();
                if (token.isStructStart()) {
                    depth++;
                } else if (token.isStructEnd()) {
                    depth--;
                }
                if (token == JsonToken.VALUE_NUMBER_INT && revision == 0) {
                    revision = json.getLongValue();
                }
            } while (depth > 0);
            onDelivery(revision);
            return (int) json.currentLocation().getByteOffset();
        }
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException ignored) {
            // The socket is closed even if close() throws an exception.
        }
    }
}
