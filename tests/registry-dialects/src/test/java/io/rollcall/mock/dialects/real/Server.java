package io.rollcall.mock.dialects.real;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * An HTTP client for one server.
 *
 * @param root the base URL of the server's API
 */
record Server(URI root) {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final JsonMapper JSON = new JsonMapper();

    /**
     * A request.
     *
     * @param body the request body, or an empty string
     */
    record Message(String method, String path, String body) {
        Message(String method, String path) {
            this(method, path, "");
        }
    }

    /** Encodes {@code text} as a path segment. */
    static String segment(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /** Sends the request and returns the response status. */
    int send(Message message) {
        return execute(message).statusCode();
    }

    JsonNode get(String path) {
        String body = execute(new Message("GET", path)).body();
        return body.isBlank() ? JSON.createObjectNode() : JSON.readTree(body);
    }

    private HttpResponse<String> execute(Message message) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(root + message.path()))
                .method(message.method(), BodyPublishers.ofString(message.body()))
                .header("Content-Type", "application/json")
                .header("Accept", "application/json")
                .build();
        try {
            return HTTP.send(request, BodyHandlers.ofString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
