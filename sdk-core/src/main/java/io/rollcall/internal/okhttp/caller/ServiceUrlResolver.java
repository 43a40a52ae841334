package io.rollcall.internal.okhttp.caller;

import okhttp3.HttpUrl;
import okhttp3.Interceptor;
import okhttp3.OkHttpClient;
import org.jspecify.annotations.Nullable;

/** An interceptor that knows which URLs refer to services. */
public interface ServiceUrlResolver {
    /** Returns the service that {@code url} refers to, or null. Never blocks. */
    @Nullable
    String serviceOf(HttpUrl url);

    /** Returns the service that {@code client} would call for {@code url}, or null. */
    static @Nullable String serviceOf(OkHttpClient client, HttpUrl url) {
        for (Interceptor interceptor : client.interceptors()) {
            if (interceptor instanceof ServiceUrlResolver resolver) {
                return resolver.serviceOf(url);
            }
        }
        return null;
    }
}
