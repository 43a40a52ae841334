package io.rollcall.internal.jdkclient;

import io.rollcall.internal.okhttp.request.JdkRules;
import io.rollcall.internal.okhttp.request.ServiceHostsTag;
import io.rollcall.model.RequestContext;
import java.net.URI;
import java.util.Set;
import java.util.regex.Pattern;
import okhttp3.HttpUrl;
import okhttp3.Request;
import okhttp3.RequestBody;
import org.jspecify.annotations.Nullable;

/**
 * Builds the OkHttp request that sends what the JDK's client would send. The imitation of the JDK's client and Spring's
 * RestClient both use this builder. It is not thread-safe.
 */
public final class JdkRequestBuilder {
    private static final Pattern DOT_SEGMENT = Pattern.compile("/(\\.|%2[eE]){1,2}(/|$)");
    private static final Set<String> METHODS_REQUIRING_BODY =
            Set.of("POST", "PUT", "PATCH", "PROPPATCH", "QUERY", "REPORT");
    private static final RequestBody EMPTY_BODY = RequestBody.create(new byte[0]);

    private final Request.Builder request = new Request.Builder();
    private final boolean namesService;

    /**
     * Starts a request.
     *
     * @param uri the URL. With the scheme lb, the host is always a service name, and the port is ignored.
     * @param body the body, or null if the body is missing or empty
     * @throws IllegalArgumentException if the URL is not http, https or lb, the path contains {@code .} or {@code ..}
     *     segments, or the method does not allow a body
     */
    public JdkRequestBuilder(String method, URI uri, @Nullable RequestBody body) {
        String url = requireNoDotSegments(uri).toString();
        namesService = "lb".equals(uri.getScheme());
        if (namesService) {
            request.url(HttpUrl.get(url.replaceFirst("lb", "http"))
                    .newBuilder()
                    .port(HttpUrl.defaultPort("http"))
                    .build());
        } else {
            request.url(url);
        }
        request.method(method, body == null && METHODS_REQUIRING_BODY.contains(method) ? EMPTY_BODY : body);
    }

    /**
     * Rejects paths with dot segments. OkHttp would normalize them and request a different path than the application
     * specified.
     */
    private static URI requireNoDotSegments(URI uri) {
        String path = uri.getRawPath();
        if (path != null
                && (path.contains("/.") || path.contains("/%2"))
                && DOT_SEGMENT.matcher(path).find()) {
            throw new IllegalArgumentException(
                    "uri: the path " + path
                            + " (expected: no segments . and .., which OkHttp cannot send). Next: remove them, as URI.normalize() does.");
        }
        return uri;
    }

    /**
     * Adds a header. Like the JDK's client, this method replaces each non-ASCII character of ISO-8859-1 with a question
     * mark.
     *
     * @throws IllegalArgumentException if the header contains a control character or a character outside ISO-8859-1
     */
    public void addHeader(String name, String value) {
        String ascii = value;
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            if (c >= 0x80 && c <= 0xff) {
                ascii = ascii.replace(c, '?');
            }
        }
        request.addHeader(name, ascii);
    }

    /**
     * Builds the request.
     *
     * @param context the routing attributes and the hash key, or null if there are none
     */
    public Request build(@Nullable RequestContext context) {
        Request taggedRequest =
                JdkRules.buildTaggedRequest(context == null ? request : request.tag(RequestContext.class, context));
        return namesService ? ServiceHostsTag.markHost(taggedRequest) : taggedRequest;
    }
}
