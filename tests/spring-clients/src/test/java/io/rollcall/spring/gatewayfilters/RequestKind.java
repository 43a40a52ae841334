package io.rollcall.spring.gatewayfilters;

import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import org.jspecify.annotations.Nullable;

/** The requests that each route gets in each situation. */
enum RequestKind {
    GET("GET", null, ""),
    EMPTY_PUT("PUT", null, ""),
    JSON_PUT("PUT", "application/json", "{\"item\":\"tea\"}"),
    CHUNKED_PUT("PUT", "application/json", "{\"item\":\"tea\"}"),
    FORM("POST", "application/x-www-form-urlencoded", "item=green+tea&n=2"),
    MULTIPART(
            "POST",
            "multipart/form-data; boundary=B",
            "--B\r\nContent-Disposition: form-data; name=\"f\"; filename=\"a.txt\"\r\n\r\ntea\r\n--B--\r\n");

    private final String method;
    private final @Nullable String contentType;
    private final String body;

    RequestKind(String method, @Nullable String contentType, String body) {
        this.method = method;
        this.contentType = contentType;
        this.body = body;
    }

    HttpRequest.Builder newRequest(URI url) {
        BodyPublisher publisher = BodyPublishers.ofString(body);
        HttpRequest.Builder request = HttpRequest.newBuilder(url)
                .method(method, this == CHUNKED_PUT ? BodyPublishers.fromPublisher(publisher) : publisher);
        return contentType == null ? request : request.header("Content-Type", contentType);
    }
}
