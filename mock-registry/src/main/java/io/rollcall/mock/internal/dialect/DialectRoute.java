package io.rollcall.mock.internal.dialect;

import io.rollcall.mock.request.Operation;

/**
 * An endpoint of an emulated API.
 *
 * @param method the HTTP method
 * @param path a path template such as {@code /eureka/apps/{app}}, where a trailing {@code *} matches the rest of the
 *     path
 * @param operation the operation used for fault matching and the request journal
 * @param reader the request parser
 */
public record DialectRoute(String method, String path, Operation operation, Reader reader) {

    /** Parses a request without modifying the store. */
    public interface Reader {
        /**
         * Returns the action that the request asks for.
         *
         * @throws io.rollcall.mock.instance.RejectedRequestException if the request contains an invalid value
         */
        Action read(DialectRequest request);
    }
}
