package io.rollcall.mock.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.MockRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A test client that validates all traffic against the contract. Every response must be valid, and the registry must
 * reject every invalid request.
 */
public final class Api {
    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final Contract CONTRACT = new Contract();
    private static final JsonMapper JSON = new JsonMapper();

    private final URI uri;

    private Api(URI uri) {
        this.uri = uri;
    }

    public static Api of(MockRegistry registry) {
        return new Api(registry.uri());
    }

    /** A fully read HTTP response. */
    public record Response(int status, HttpHeaders headers, String body) {
        public JsonNode json() {
            return JSON.readTree(body);
        }

        public String header(String name) {
            return headers.firstValue(name).orElse("");
        }

        /** Returns a field of a problem response as a string. */
        public String problem(String field) {
            assertThat(header("Content-Type")).isEqualTo("application/problem+json");
            return json().path(field).asString("");
        }
    }

    public Response get(String path, String... headers) {
        return send("GET", path, "", headers);
    }

    public Response delete(String path) {
        return send("DELETE", path, "");
    }

    /** Registers an instance. The JSON may use single quotes. */
    public Response register(String json) {
        return send("POST", "/services/register", json, "Content-Type", "application/json");
    }

    public Response heartbeat(String service, String id, String json) {
        String path = "/services/" + service + "/instances/" + id + "/heartbeat";
        return send("PUT", path, json, "Content-Type", "application/json");
    }

    public Response send(String method, String path, String text, String... headers) {
        String body = text.replace('\'', '"');
        HttpRequest.Builder request = HttpRequest.newBuilder(uri.resolve(path))
                .timeout(Duration.ofSeconds(60))
                .method(method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
        if (headers.length > 0) {
            request.headers(headers);
        }
        Response response = exchange(request.build());
        String type = response.header("Content-Type");
        assertThat(CONTRACT.responseFaults(method, path, response.status, type, response.body))
                .as("%s %s → %s", method, path, response)
                .isEmpty();
        assertThat(response.header("X-Rollcall-Incarnation")).isNotEmpty();
        if (response.status < 400) {
            assertThat(CONTRACT.requestFaults(method, path, body))
                    .as("accepted, although the contract forbids it: %s", body)
                    .isEmpty();
        }
        return response;
    }

    /** Returns the status of a GET request for a path outside the contract. */
    public static int status(MockRegistry registry, String path) {
        return exchange(HttpRequest.newBuilder(registry.uri().resolve(path)).build())
                .status();
    }

    private static Response exchange(HttpRequest request) {
        try {
            HttpResponse<String> response = CLIENT.send(request, BodyHandlers.ofString());
            return new Response(response.statusCode(), response.headers(), response.body());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
