package io.rollcall.registry.internal.proxy;

import java.io.IOException;
import java.util.Set;
import okhttp3.Interceptor;
import okhttp3.Response;

/**
 * An interceptor that converts a 403 response from a proxy to an exception, so that backends do not report it as an
 * authentication failure. A proxy is recognized by an HTML body or by a known phrase. A plain-text body does not
 * indicate a proxy, because Consul and Nacos 2 also send their 403 responses as plain text. This class is thread-safe.
 */
public final class ProxyRejections implements Interceptor {
    private static final int FORBIDDEN = 403;
    private static final int PEEKED_BYTES = 256;
    /** The 403 response bodies of Traefik and Envoy. */
    private static final Set<String> PHRASES = Set.of("Forbidden", "RBAC: access denied");

    /** Thrown when a proxy in front of the registry rejects the request. */
    public static final class Rejected extends IOException {
        private static final long serialVersionUID = 1;

        private Rejected() {
            super("status 403 from a server that is not the registry");
        }
    }

    @Override
    public Response intercept(Chain chain) throws IOException {
        Response response = chain.proceed(chain.request());
        if (response.code() != FORBIDDEN) {
            return response;
        }
        try {
            if (isFromProxy(response.peekBody(PEEKED_BYTES).string().strip())) {
                throw new Rejected();
            }
            return response;
        } catch (IOException e) {
            response.close();
            throw e;
        }
    }

    private static boolean isFromProxy(String body) {
        return body.startsWith("<") || PHRASES.contains(body);
    }
}
