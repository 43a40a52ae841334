package io.rollcall.registry.internal.proxy;

import java.io.IOException;
import java.util.Set;
import okhttp3.Interceptor;
import okhttp3.Response;

/**
 * Turns a 403 that a proxy sent into an exception, so that no backend mistakes it for rejected credentials. A proxy
 * responds with an HTML page or a fixed phrase. Any other text may be the registry's: Consul explains a 403 in plain
 * text, and so does Nacos 2 after a wrong password. Threadsafe.
 */
public final class ProxyRejections implements Interceptor {
    private static final int FORBIDDEN = 403;
    private static final int PEEKED_BYTES = 256;
    /** The responses of Traefik and of Envoy. */
    private static final Set<String> PHRASES = Set.of("Forbidden", "RBAC: access denied");

    /** A proxy in front of the registry has rejected the request. */
    public static final class Rejected extends IOException {
        private static final long serialVersionUID = 1;

        private Rejected() {
            super("status 403, in a response that is not the registry's");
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
