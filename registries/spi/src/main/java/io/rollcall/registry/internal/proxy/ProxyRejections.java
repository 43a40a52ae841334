package io.rollcall.registry.internal.proxy;

import java.io.IOException;
import okhttp3.Interceptor;
import okhttp3.Response;

/**
 * Turns a 403 that a proxy sent into an exception, so that no backend mistakes it for rejected credentials. Registries
 * explain a 403 in JSON or not at all, except for Consul, whose text mentions an ACL or a permission. Threadsafe.
 */
public final class ProxyRejections implements Interceptor {
    private static final int FORBIDDEN = 403;
    private static final int PEEKED_BYTES = 256;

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
            if (!isFromRegistry(response.peekBody(PEEKED_BYTES).string().strip())) {
                throw new Rejected();
            }
            return response;
        } catch (IOException e) {
            response.close();
            throw e;
        }
    }

    private static boolean isFromRegistry(String body) {
        return body.isEmpty() || body.startsWith("{") || body.contains("ACL") || body.contains("Permission denied");
    }
}
