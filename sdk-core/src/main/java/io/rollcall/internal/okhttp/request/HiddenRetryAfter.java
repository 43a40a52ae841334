package io.rollcall.internal.okhttp.request;

import io.rollcall.internal.call.RetryAfterHeader;
import io.rollcall.model.ServiceInstance;
import okhttp3.Request;
import okhttp3.Response;
import org.jspecify.annotations.Nullable;

/**
 * Keeps OkHttp from acting on the {@code Retry-After} response header (RFC 9110, section 10.2.3).
 *
 * <p>After a 503 response with {@code Retry-After: 0}, OkHttp immediately retries on the same instance, regardless of
 * the method and the retry budget. OkHttp also cannot parse values beyond the range of an {@code int}.
 * {@link #hideHeader} hides both kinds of value from OkHttp, and {@link #restoreHeader} puts the original header back.
 */
public final class HiddenRetryAfter {
    private static final String HEADER = RetryAfterHeader.HEADER;
    private static final int UNAVAILABLE = 503;
    /** Any number with this many digits fits in an {@code int}. */
    private static final int MAX_DIGITS = 9;

    private HiddenRetryAfter() {}

    /** Restores the original {@code Retry-After} header. */
    public static Response restoreHeader(Response response) {
        return response.code() == UNAVAILABLE ? HiddenHeaders.restoreHeader(response, HEADER) : response;
    }

    /**
     * Sets the {@code Retry-After} header to {@code value}. Returns the response unchanged if {@code value} is null.
     */
    public static Response replaceHeader(@Nullable String value, Response response) {
        return value == null
                ? response
                : response.newBuilder().header(HEADER, value).build();
    }

    /**
     * Hides the {@code Retry-After} header if OkHttp would act on its value, and the request went to an instance or
     * follows the {@link JdkRules}.
     */
    public static Response hideHeader(Response response, Request request) {
        if (response.code() != UNAVAILABLE
                || (request.tag(ServiceInstance.class) == null && !JdkRules.appliesTo(request))) {
            return response;
        }
        String value = response.header(HEADER);
        return value != null && mustHide(value) ? HiddenHeaders.hideHeader(response, HEADER, value) : response;
    }

    private static boolean mustHide(String value) {
        return value.matches("[0-9]+") && (value.length() > MAX_DIGITS || Integer.parseInt(value) == 0);
    }
}
