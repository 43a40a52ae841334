package io.rollcall.internal.okhttp.request;

import java.util.concurrent.TimeUnit;
import okhttp3.Request;
import okhttp3.Response;
import okhttp3.ResponseBody;

/**
 * The tag of a request that follows the rules of the JDK's client instead of OkHttp's. Such a request has no read or
 * write timeout by default, and an interrupt always stops it. Its response is not decompressed, and {@link Redirects}
 * applies the JDK's rules to it.
 */
public enum JdkRules {
    TAG;

    private static final String ACCEPT_ENCODING = "Accept-Encoding";

    /**
     * A placeholder that is never sent. If a request has no {@code Accept-Encoding}, OkHttp asks for gzip and
     * decompresses the response.
     */
    private static final String NO_ENCODING = "identity;q=1.000";

    public static boolean appliesTo(Request request) {
        return request.tag(JdkRules.class) != null;
    }

    /** Tags a request that already has the application's headers. */
    public static Request buildTaggedRequest(Request.Builder builder) {
        Request request = builder.tag(JdkRules.class, TAG).build();
        return request.header(ACCEPT_ENCODING) == null
                ? builder.header(ACCEPT_ENCODING, NO_ENCODING).build()
                : request;
    }

    /** Gives a 204 or 304 response an empty body, whatever its headers say (RFC 9112, section 6.3). */
    public static Response dropForbiddenBody(Response response) {
        boolean mayHaveBody = response.code() != 204 && response.code() != 304;
        if (mayHaveBody || response.body().contentLength() == 0) {
            return response;
        }
        // Without a deadline, closing the response would try to read the body.
        response.body().source().timeout().deadline(1, TimeUnit.NANOSECONDS);
        response.close();
        return response.newBuilder().body(ResponseBody.EMPTY).build();
    }

    /** Returns {@code request} without the placeholder header. Call this method in a network interceptor. */
    public static Request removePlaceholder(Request request) {
        return NO_ENCODING.equals(request.header(ACCEPT_ENCODING)) && appliesTo(request)
                ? request.newBuilder().removeHeader(ACCEPT_ENCODING).build()
                : request;
    }
}
