package io.rollcall.loadbalancer;

import io.rollcall.loadbalancer.internal.algorithm.Hash;
import io.rollcall.model.RequestContext;
import java.util.function.LongConsumer;

/**
 * What a request may have in common with others, as hashes. While some requests fail, each success is read, too; so the
 * path is not split into strings.
 */
final class RequestTraits {
    private RequestTraits() {}

    /**
     * Passes the method with parts of the path: each segment with all before it, except ids, and at its position, then
     * all segments except ids. Then the key, or that there is none, and each property, alone and with that path. A
     * request without a path uses its name, whose segments are also separated by spaces and colons.
     */
    static void forEach(RequestContext request, LongConsumer traits) {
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
