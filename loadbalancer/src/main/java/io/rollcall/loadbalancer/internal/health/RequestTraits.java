package io.rollcall.loadbalancer.internal.health;

import io.rollcall.loadbalancer.internal.algorithm.Hash;
import io.rollcall.model.RequestContext;
import java.util.function.LongConsumer;

/**
 * Computes hashes of the properties that a request may have in common with other requests, such as its path. These
 * properties are called traits. While some requests are failing, the hashes are also computed for every successful
 * call. The code must therefore be cheap, and scans the path without creating substrings.
 */
final class RequestTraits {
    private RequestTraits() {}

    /**
     * Passes the hash of each trait to {@code traits}. Each of the following is a trait:
     *
     * <ul>
     *   <li>The HTTP method combined with a prefix of the path. Ids are ignored, except in the last segment of the
     *       prefix.
     *   <li>The HTTP method combined with one path segment and the position of that segment.
     *   <li>The HTTP method combined with the whole path. Ids in the path are ignored.
     *   <li>The request's hash key. All requests without a key share one trait.
     *   <li>Each property of the request, both alone and combined with the path.
     * </ul>
     *
     * <p>If the request has no path, the request name is used as the path. In a name, spaces and colons also separate
     * segments.
     */
    public static void forEach(RequestContext request, LongConsumer traits) {
        long method = Hash.ofKey(String.valueOf(request.attribute(RequestContext.METHOD)), 0);
        String path = request.attribute(RequestContext.PATH);
        if (path == null) {
            path = String.valueOf(request.attribute(RequestContext.NAME))
                    .replace(' ', '/')
                    .replace(':', '/');
        }
        long pattern = method;
        int segment = 0;
        boolean isId = false;
        for (int i = 0, position = 0; i <= path.length(); i++) {
            char c = i < path.length() ? path.charAt(i) : '/';
            if (c != '/') {
                segment = 31 * segment + c;
                isId |= Character.isDigit(c);
            } else if (segment != 0) {
                long prefixHash = Hash.mix(pattern + segment);
                traits.accept(prefixHash);
                traits.accept(Hash.mix(~method + segment + ++position));
                pattern = isId ? Hash.mix(pattern) : prefixHash;
                segment = 0;
                isId = false;
            }
        }
        long pathHash = Hash.mix(pattern);
        traits.accept(pathHash);
        traits.accept(Hash.ofKey(String.valueOf(request.key()), 0));
        request.forEach((name, value) -> {
            long property = Hash.ofKey(String.valueOf(value), name.hashCode());
            traits.accept(property);
            traits.accept(property + pathHash);
        });
    }
}
