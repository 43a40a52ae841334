package io.rollcall.mock.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Reads an event stream on the test's thread and validates each event against the contract. */
public final class EventStream implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 60_000;
    private static final Contract CONTRACT = new Contract();
    private static final JsonMapper JSON = new JsonMapper();

    private final HttpURLConnection connection;
    private final BufferedReader reader;

    private EventStream(HttpURLConnection connection) throws IOException {
        this.connection = connection;
        InputStream body = connection.getInputStream();
        this.reader = new BufferedReader(new InputStreamReader(
                "gzip".equals(connection.getContentEncoding()) ? new GZIPInputStream(body) : body,
                StandardCharsets.UTF_8));
    }

    /** A server-sent event. */
    public record Event(long id, String name, String data) {
        public JsonNode json() {
            return JSON.readTree(data);
        }

        public String service() {
            return json().get("serviceName").stringValue();
        }

        public List<String> instanceIds() {
            List<String> ids = new ArrayList<>();
            json().get("instances")
                    .forEach(instance -> ids.add(instance.get("instanceId").stringValue()));
            return ids;
        }
    }

    /** Connects to {@code /services/events?} plus the query. */
    public static EventStream open(URI registry, String query, String... headers) throws IOException {
        URI uri = registry.resolve("/services/events?" + query);
        HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection();
        connection.setReadTimeout(TIMEOUT_MILLIS);
        for (int i = 0; i < headers.length; i += 2) {
            connection.setRequestProperty(headers[i], headers[i + 1]);
        }
        EventStream stream = new EventStream(connection);
        assertThat(connection.getContentType()).isEqualTo("text/event-stream");
        return stream;
    }

    public String header(String name) {
        return Objects.requireNonNull(connection.getHeaderField(name), name);
    }

    /** Returns the next event, or fails after a timeout. */
    public Event next() throws IOException {
        List<String> lines = readBlockAfterComments();
        Event event = new Event(Long.parseLong(value(lines, "id")), value(lines, "event"), value(lines, "data"));
        assertThat(CONTRACT.faultsBySchema("Instances", event.data)).isEmpty();
        assertThat(event.json().get("revision").longValue()).isEqualTo(event.id);
        return event;
    }

    /** Returns the next comment line, or fails if an event arrives first. */
    public String nextComment() throws IOException {
        List<String> lines = readBlock();
        assertThat(lines).hasSize(1);
        return lines.get(0);
    }

    /** Returns whether the registry sends a retry hint and closes the stream instead of sending another event. */
    public boolean closesGracefully() throws IOException {
        return readBlockAfterComments().equals(List.of("retry: 1000")) && reader.readLine() == null;
    }

    @Override
    public void close() {
        connection.disconnect();
    }

    private List<String> readBlockAfterComments() throws IOException {
        List<String> lines = readBlock();
        while (lines.get(0).startsWith(":")) {
            lines = readBlock();
        }
        return lines;
    }

    private List<String> readBlock() throws IOException {
        List<String> lines = new ArrayList<>();
        @Nullable String line = reader.readLine();
        while (line != null && !line.isEmpty()) {
            lines.add(line);
            line = reader.readLine();
        }
        assertThat(line).as("the stream has ended").isNotNull();
        return lines;
    }

    private static String value(List<String> lines, String field) {
        return lines.stream()
                .filter(line -> line.startsWith(field + ": "))
                .map(line -> line.substring(field.length() + 2))
                .findAny()
                .orElseThrow(() -> new AssertionError("no " + field + " in " + lines));
    }
}
