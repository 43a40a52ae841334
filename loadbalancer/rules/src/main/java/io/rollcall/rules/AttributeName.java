package io.rollcall.rules;

import io.rollcall.model.RequestContext;

/**
 * Converts attribute names in rule files to request attributes. The names {@code method}, {@code path} and
 * {@code query.NAME} are reserved. Any other name refers to a header or attribute. To refer to a header that has a
 * reserved name, write {@code header.NAME}.
 */
final class AttributeName {
    static final String QUERY = "query.";
    static final String HEADER = "header.";

    private AttributeName() {}

    /**
     * Returns the request attribute for a name in a rule file.
     *
     * @throws IllegalArgumentException if the name consists only of a prefix
     */
    static String of(String name) {
        return switch (name) {
            case "method" -> RequestContext.METHOD;
            case "path" -> RequestContext.PATH;
            default ->
                name.startsWith(QUERY)
                        ? RequestContext.QUERY_PREFIX + stripPrefix(name, QUERY)
                        : RequestContext.canonical(stripHeaderPrefix(name));
        };
    }

    private static String stripHeaderPrefix(String name) {
        return name.startsWith(HEADER) ? stripPrefix(name, HEADER) : name;
    }

    private static String stripPrefix(String name, String prefix) {
        if (name.length() == prefix.length() || name.isEmpty()) {
            throw new IllegalArgumentException(name + " (expected: " + prefix + "NAME)");
        }
        return name.substring(prefix.length());
    }
}
