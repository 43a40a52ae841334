package io.rollcall.internal.okhttp.request;

import io.rollcall.call.CallRequest;
import io.rollcall.http.RollcallHeaders;
import io.rollcall.internal.header.Idempotency;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import java.io.IOException;
import java.util.List;
import java.util.function.BiConsumer;
import okhttp3.Cookie;
import okhttp3.CookieJar;
import okhttp3.Headers;
import okhttp3.OkHttp;
import okhttp3.Request;
import okhttp3.RequestBody;
import org.jspecify.annotations.Nullable;

/**
 * A view of an OkHttp request that provides its attributes for routing. Attributes of the request's
 * {@link RequestContext} tag take precedence over the method, path, query parameters and headers.
 *
 * <p>Routing also sees the headers that OkHttp adds later, such as {@code Cookie}, {@code Content-Type} and
 * {@code Host}. Multiple values of a header are joined with commas, as in Envoy. A query parameter without a value
 * yields an empty string.
 *
 * @param cookieJar the client's cookie jar
 */
public record HttpRequestContext(
        Request request, CookieJar cookieJar, @Nullable RequestContext tag) implements RequestContext, CallRequest {

    public static HttpRequestContext of(Request request, CookieJar cookieJar) {
        return new HttpRequestContext(request, cookieJar, request.tag(RequestContext.class));
    }

    public static boolean isSafeToRetry(Request request) {
        return isIdempotent(request) && hasReplayableBody(request);
    }

    public static boolean hasReplayableBody(Request request) {
        RequestBody body = request.body();
        return body == null || !(body.isOneShot() || body.isDuplex());
    }

    /** Returns whether {@code request} has a body that is not known to be empty. */
    public static boolean hasContent(Request request) {
        return request.body() != null && !"0".equals(contentLength(request));
    }

    private static boolean isIdempotent(Request request) {
        return Idempotency.isIdempotent(request.method(), request.header(RollcallHeaders.IDEMPOTENCY_KEY));
    }

    @Override
    public RequestContext context() {
        return this;
    }

    @Override
    public boolean isIdempotent() {
        return isIdempotent(request);
    }

    @Override
    public boolean isReplayable() {
        return request.body() instanceof CheckedBody || hasReplayableBody(request);
    }

    @Override
    public boolean isSecure() {
        return request.isHttps();
    }

    @Override
    public @Nullable ServiceInstance chosen() {
        return request.tag(ServiceInstance.class);
    }

    @Override
    public @Nullable String attribute(String name) {
        String tagAttribute = tag == null ? null : tag.attribute(name);
        return tagAttribute != null ? tagAttribute : readFromRequest(name);
    }

    private @Nullable String readFromRequest(String name) {
        if (name.equals(METHOD)) {
            return request.method();
        }
        if (name.equals(PATH)) {
            return request.url().encodedPath();
        }
        return name.startsWith(QUERY_PREFIX) ? query(name.substring(QUERY_PREFIX.length())) : header(name);
    }

    private @Nullable String query(String name) {
        String value = request.url().queryParameter(name);
        return value == null && request.url().queryParameterNames().contains(name) ? "" : value;
    }

    private @Nullable String header(String name) {
        String implicitHeader = headerAddedByOkHttp(name);
        if (implicitHeader != null) {
            return implicitHeader;
        }
        // Count first, because request.headers(name) would allocate a list for each call.
        Headers headers = request.headers();
        int count = 0;
        for (int i = 0; i < headers.size(); i++) {
            if (name.equalsIgnoreCase(headers.name(i))) {
                count++;
            }
        }
        return count > 1 ? String.join(",", headers.values(name)) : headers.get(name);
    }

    /** Returns the value that OkHttp will set for the header, or null if OkHttp leaves the header unchanged. */
    private @Nullable String headerAddedByOkHttp(String name) {
        return switch (name) {
            case "cookie" -> cookie();
            case "content-type" -> contentType();
            case "content-length" -> contentLength(request);
            case "host" -> request.header(name) == null ? request.url().host() : null;
            case "user-agent" -> request.header(name) == null ? "okhttp/" + OkHttp.VERSION : null;
            default -> null;
        };
    }

    private @Nullable String cookie() {
        List<Cookie> cookies = cookieJar.loadForRequest(request.url());
        if (cookies.isEmpty()) {
            return null;
        }
        return String.join(
                "; ",
                cookies.stream()
                        .map(cookie -> cookie.name() + "=" + cookie.value())
                        .toList());
    }

    private @Nullable String contentType() {
        RequestBody body = request.body();
        return body == null || body.contentType() == null ? null : String.valueOf(body.contentType());
    }

    private static @Nullable String contentLength(Request request) {
        RequestBody body = request.body();
        try {
            return body == null || body.contentLength() < 0 ? null : Long.toString(body.contentLength());
        } catch (IOException e) {
            // Ignore the exception here. OkHttp gets the same exception when it sends the request, and fails the call.
            return null;
        }
    }

    @Override
    public void forEach(BiConsumer<String, String> action) {
        Headers headers = request.headers();
        for (int i = 0; i < headers.size(); i++) {
            action.accept(headers.name(i), headers.value(i));
        }
        for (String parameter : String.valueOf(request.url().encodedQuery()).split("&")) {
            action.accept(QUERY_PREFIX, parameter);
        }
    }

    @Override
    public @Nullable String key() {
        return tag == null ? null : tag.key();
    }

    @Override
    public String toString() {
        return request.method() + " " + request.url().redact();
    }
}
