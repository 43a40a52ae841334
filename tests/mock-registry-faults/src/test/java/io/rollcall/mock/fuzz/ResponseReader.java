package io.rollcall.mock.fuzz;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads consecutive HTTP responses strictly. Any data that is not a valid response is a fault of the registry. */
final class ResponseReader {
    private static final Pattern STATUS = Pattern.compile("HTTP/[01]\\.[019] ([1-5][0-9][0-9]) [ -~]*");
    private static final Pattern HEADER = Pattern.compile("([!#$%&'*+.^_`|~0-9A-Za-z-]+): ?([\\t -~\\x80-\\xff]*)");
    private static final byte[] RESPONSE_PREFIX = "HTTP/".getBytes(StandardCharsets.US_ASCII);
    private static final int MAX_LINE = 64 * 1024;

    private final BufferedInputStream in;
    private final boolean mayBeHead;

    /** @param mayBeHead whether a request may be a HEAD request, whose response has a length but no body */
    ResponseReader(InputStream in, boolean mayBeHead) {
        this.in = new BufferedInputStream(in, 1 << 14);
        this.mayBeHead = mayBeHead;
    }

    /**
     * A response.
     *
     * @param body as Latin-1; empty for event streams
     */
    record Response(int status, Map<String, String> headers, String body) {
        boolean isStream() {
            return headers.getOrDefault("content-type", "").startsWith("text/event-stream");
        }

        boolean isFinal() {
            return status >= 200;
        }
    }

    /** Thrown if the received data is not HTTP. */
    static final class NoResponseException extends IOException {
        private static final long serialVersionUID = 1L;

        NoResponseException(String message) {
            super(message);
        }
    }

    /**
     * Returns the next response, or null at the end of the connection.
     *
     * @throws NoResponseException if the data is not an HTTP response
     * @throws EOFException if the response is truncated
     */
    @Nullable
    Response next() throws IOException {
        String line = readLine();
        if (line == null) {
            return null;
        }
        Matcher status = STATUS.matcher(line);
        if (!status.matches()) {
            throw new NoResponseException("status line: " + truncate(line));
        }
        int code = Integer.parseInt(status.group(1));
        Map<String, String> headers = headers();
        Response head = new Response(code, headers, "");
        if (!head.isFinal() || code == 204 || code == 304 || head.isStream()) {
            return head;
        }
        return new Response(code, headers, body(headers));
    }

    private Map<String, String> headers() throws IOException {
        Map<String, String> headers = new LinkedHashMap<>();
        for (String line = readRequiredLine(); !line.isEmpty(); line = readRequiredLine()) {
            Matcher header = HEADER.matcher(line);
            if (!header.matches()) {
                throw new NoResponseException("header: " + truncate(line));
            }
            if (headers.put(header.group(1).toLowerCase(Locale.ROOT), header.group(2)) != null) {
                throw new NoResponseException("header twice: " + truncate(line));
            }
        }
        return headers;
    }

    private String body(Map<String, String> headers) throws IOException {
        if (mayBeHead && nextIsResponseOrEnd()) {
            return "";
        }
        if (headers.containsKey("transfer-encoding")) {
            return readChunks();
        }
        String length = headers.get("content-length");
        return length == null ? text(in.readAllBytes()) : readExactly(Integer.parseInt(length));
    }

    private boolean nextIsResponseOrEnd() throws IOException {
        in.mark(RESPONSE_PREFIX.length);
        byte[] start = in.readNBytes(RESPONSE_PREFIX.length);
        in.reset();
        return start.length == 0 || java.util.Arrays.equals(start, RESPONSE_PREFIX);
    }

    private String readChunks() throws IOException {
        StringBuilder body = new StringBuilder();
        for (int size = Integer.parseInt(readRequiredLine(), 16);
                size > 0;
                size = Integer.parseInt(readRequiredLine(), 16)) {
            body.append(readExactly(size));
            if (!readRequiredLine().isEmpty()) {
                throw new NoResponseException("chunk: longer than announced");
            }
        }
        if (!readRequiredLine().isEmpty()) {
            throw new NoResponseException("chunk: something after the last one");
        }
        return body.toString();
    }

    private String readExactly(int length) throws IOException {
        byte[] bytes = in.readNBytes(length);
        if (bytes.length < length) {
            throw new EOFException("body: " + bytes.length + " of " + length + " bytes");
        }
        return text(bytes);
    }

    private String readRequiredLine() throws IOException {
        String line = readLine();
        if (line == null) {
            throw new EOFException("head: cut off");
        }
        return line;
    }

    private @Nullable String readLine() throws IOException {
        StringBuilder line = new StringBuilder();
        while (true) {
            int next = in.read();
            if (next < 0) {
                if (line.length() > 0) {
                    throw new EOFException("line: " + truncate(line.toString()));
                }
                return null;
            }
            if (next == '\n') {
                if (line.length() == 0 || line.charAt(line.length() - 1) != '\r') {
                    throw new NoResponseException("line without CR: " + truncate(line.toString()));
                }
                return line.substring(0, line.length() - 1);
            }
            if (line.length() > MAX_LINE) {
                throw new NoResponseException("line: endless");
            }
            line.append((char) next);
        }
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    private static String truncate(String line) {
        return line.length() > 120 ? line.substring(0, 120) + "…" : line;
    }
}
