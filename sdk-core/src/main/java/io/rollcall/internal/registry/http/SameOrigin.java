package io.rollcall.internal.registry.http;

import java.io.IOException;
import java.net.ProtocolException;
import okhttp3.HttpUrl;
import okhttp3.Interceptor;
import okhttp3.Response;

/** Rejects redirects to a different scheme, host or port than the registry's. This class is immutable. */
record SameOrigin(RegistryEndpoint endpoint) implements Interceptor {
    @Override
    public Response intercept(Chain chain) throws IOException {
        Response response = chain.proceed(chain.request());
        String location = response.isRedirect() ? response.header("Location") : null;
        HttpUrl target = location == null ? null : chain.request().url().resolve(location);
        if (target != null && !endpoint.isSameOrigin(target)) {
            response.close();
            throw new ProtocolException(
                    "it redirects to " + target.scheme() + "://" + target.host() + ":" + target.port()
                            + ", another origin, which is not followed. Set the registry's URL to that address");
        }
        return response;
    }
}
