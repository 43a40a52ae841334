package io.rollcall.contract;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** An HTTP client that validates each response against the OpenAPI contract. Immutable. */
record RegistryClient(URI registry, Map<String, String> headers) {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final RegistryContract CONTRACT = new RegistryContract();
    private static final JsonMapper JSON = new JsonMapper();

    /** A fully read HTTP response. */
    record Response(int status, HttpHeaders headers, String body) {
        JsonNode json() {
            return JSON.readTree(body);
        }

        String header(String name) {
            return headers.firstValue(name).orElse("");
        }

        long number(String pointer) {
            return json().at(pointer).longValue();
        }

        String text(String pointer) {
            return json().at(pointer).asString("");
        }

        List<String> ids() {
            return idsIn(json());
        }
    }

    private static List<String> idsIn(JsonNode list) {
        return list.at("/instances")
                .valueStream()
                .map(instance -> instance.path("instanceId").asString(""))
                .toList();
    }

    /** Parses JSON, treating single quotes as double quotes. */
    static JsonNode json(String text) {
        return JSON.readTree(toDoubleQuotes(text));
    }

    private static String toDoubleQuotes(String text) {
        return text.replace('\'', '"');
    }

    Response register(String instance) {
        return send("POST", "/services/register", toDoubleQuotes(instance));
    }

    Response get(String path, String... extraHeaders) {
        return send("GET", path, "", extraHeaders);
    }

    Response put(String path, String body) {
        return send("PUT", path, toDoubleQuotes(body));
    }

    Response delete(String path) {
        return send("DELETE", path, "");
    }

    private Response send(String method, String path, String body, String... extraHeaders) {
        HttpRequest.Builder request = request(path, extraHeaders)
                .timeout(TIMEOUT)
                .method(method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
        if (!body.isEmpty()) {
            request.header("Content-Type", "application/json");
        }
        HttpResponse<String> httpResponse = exchange(request.build(), BodyHandlers.ofString());
        Response response = new Response(httpResponse.statusCode(), httpResponse.headers(), httpResponse.body());
        assertThat(CONTRACT.responseFaults(
                        method, path, response.status, response.header("Content-Type"), response.body))
                .as("%s %s → %s", method, path, response)
                .isEmpty();
        assertThat(response.header("X-Rollcall-Incarnation"))
                .as("X-Rollcall-Incarnation of %s %s", method, path)
                .isNotEmpty();
        return response;
    }

    private HttpRequest.Builder request(String path, String... extraHeaders) {
        HttpRequest.Builder request = HttpRequest.newBuilder(registry.resolve(path));
        headers.forEach(request::header);
        for (int i = 0; i < extraHeaders.length; i += 2) {
            request.header(extraHeaders[i], extraHeaders[i + 1]);
        }
        return request;
    }

    private static <T> HttpResponse<T> exchange(HttpRequest request, HttpResponse.BodyHandler<T> handler) {
        try {
            return HTTP.send(request, handler);
        } catch (IOException e) {
            throw new UncheckedIOException(request + " failed", e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Opens an event stream. */
    Events openEvents(String query, String... extraHeaders) {
        HttpResponse<InputStream> response =
                exchange(request("/services/events?" + query, extraHeaders).build(), BodyHandlers.ofInputStream());
        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.headers().firstValue("Content-Type"))
                .hasValueSatisfying(type -> assertThat(type).startsWith("text/event-stream"));
        return new Events(response.body());
    }

    /** A server-sent event that contains either a full snapshot or the changes since the previous event. */
    record Event(String type, long id, JsonNode json) {
        /** Applies this event to a set of instance IDs and returns the result. */
        Set<String> idsAfter(Set<String> previousIds) {
            if (type.equals("snapshot")) {
                return new TreeSet<>(ids());
            }
            Set<String> ids = new TreeSet<>(previousIds);
            ids.addAll(json.path("changed").findValuesAsString("instanceId"));
            json.path("removed").findValuesAsString("instanceId").forEach(ids::remove);
            return ids;
        }

        List<String> ids() {
            return idsIn(json);
        }

        String incarnation() {
            return json.path("incarnation").asString("");
        }
    }

    /** An open event stream. */
    static final class Events implements AutoCloseable {
        private final BufferedReader lines;

        private Events(InputStream body) {
            this.lines = new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8));
        }

        /** Blocks until the next event arrives, and validates the event against the contract. */
        Event next() {
            Event event = read();
            assertThat(CONTRACT.faultsBySchema(
                            event.type.equals("changes") ? "Changes" : "Instances", event.json.toString()))
                    .as("%s", event)
                    .isEmpty();
            return event;
        }

        private Event read() {
            long id = -1;
            String type = "";
            try {
                for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                    if (line.startsWith("id:")) {
                        id = Long.parseLong(line.substring(3).strip());
                    } else if (line.startsWith("event:")) {
                        type = line.substring(6).strip();
                    } else if (line.startsWith("data:")) {
                        return new Event(type, id, JSON.readTree(line.substring(5)));
                    }
                }
            } catch (IOException e) {
                throw new UncheckedIOException("Failed to read the next event", e);
            }
            throw new AssertionError("The event stream ended unexpectedly");
        }

        /** Skips events until an event matches the predicate, and returns that event. */
        Event skipUntil(Predicate<Event> condition) {
            Event event = next();
            while (!condition.test(event)) {
                event = next();
            }
            return event;
        }

        @Override
        public void close() {
            try {
                lines.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
