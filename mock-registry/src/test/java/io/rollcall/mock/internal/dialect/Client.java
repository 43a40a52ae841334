package io.rollcall.mock.internal.dialect;

import io.rollcall.mock.MockRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** An HTTP client for any emulated API. JSON bodies may use single quotes. */
final class Client {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final JsonMapper JSON = new JsonMapper();

    private final URI uri;

    Client(MockRegistry registry) {
        this.uri = registry.uri();
    }

    record Response(int status, String body, String index) {
        JsonNode json() {
            return JSON.readTree(body);
        }

        /** Returns the value at a JSON pointer as a string. */
        String at(String pointer) {
            return json().at(pointer).asString("");
        }
    }

    Response get(String path) {
        return send("GET", path, "", "Accept", "application/json");
    }

    Response put(String path) {
        return send("PUT", path, "");
    }

    Response json(String method, String path, String json) {
        return send(method, path, json.replace('\'', '"'), "Content-Type", "application/json");
    }

    Response send(String method, String path, String body, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(uri.resolve(path))
                .timeout(Duration.ofSeconds(60))
                .method(method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
        if (headers.length > 0) {
            request.headers(headers);
        }
        try {
            HttpResponse<String> response = HTTP.send(request.build(), BodyHandlers.ofString());
            return new Response(
                    response.statusCode(),
                    response.body(),
                    response.headers().firstValue("X-Consul-Index").orElse(""));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
