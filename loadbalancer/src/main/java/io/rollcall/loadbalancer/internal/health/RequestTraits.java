package io.rollcall.loadbalancer.internal.health;

import io.rollcall.loadbalancer.internal.algorithm.Hash;
import io.rollcall.model.RequestContext;
import java.util.function.LongConsumer;

/**
 * Computes hashes of a request's traits, such as its path, which other requests may share. While any requests are
 * failing, this code also runs for every successful call. To keep that cheap, the code scans the path without creating
 * substrings.
 */
final class RequestTraits {
    private RequestTraits() {}

    /**
     * Passes the hash of each trait to {@code traits}. The traits are:
     *
     * <ul>
     *   <li>the method with each path prefix, ignoring ids in earlier segments
     *   <li>the method with each path segment and its position
     *   <li>the method with the whole path, ignoring ids
     *   <li>the request's key, or the absence of a key
     *   <li>each property, both alone and combined with the path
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
        boolean id = false;
        for (int i = 0, position = 0; i <= path.length(); i++) {
            char c = i < path.length() ? path.charAt(i) : '/';
            if (c != '/') {
                segment = 31 * segment + c;
                id |= Character.isDigit(c);
            } else if (segment != 0) {
                long exact = Hash.mix(pattern + segment);
                traits.accept(exact);
                traits.accept(Hash.mix(~method + segment + ++position));
                pattern = id ? Hash.mix(pattern) : exact;
                segment = 0;
                id = false;
            }
        }
        long whole = Hash.mix(pattern);
        traits.accept(whole);
        traits.accept(Hash.ofKey(String.valueOf(request.key()), 0));
        request.forEach((name, value) -> {
            long property = Hash.ofKey(String.valueOf(value), name.hashCode());
            traits.accept(property);
            traits.accept(property + whole);
        });
    }
}
