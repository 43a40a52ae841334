package io.rollcall.loadbalancer.route;

import io.rollcall.model.RequestContext;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A condition on a request's attributes, for use in {@link Route#when}. Conditions that were built in the same way are
 * equal. This class is immutable and thread-safe.
 *
 * @since 0.1
 */
public final class RequestMatch {
    private final Condition condition;

    private RequestMatch(Condition condition) {
        this.condition = condition;
    }

    /** Starts a condition on the attribute or header {@code name}. */
    public static Attribute attribute(String name) {
        return new Attribute(RequestContext.canonical(name));
    }

    /**
     * Starts a condition on the header {@code name}, ignoring the case of the name. A header is an {@link #attribute}.
     */
    public static Attribute header(String name) {
        return attribute(name);
    }

    /** Starts a condition on the request's method. */
    public static Attribute method() {
        return new Attribute(RequestContext.METHOD);
    }

    /** Starts a condition on the request's path. */
    public static Attribute path() {
        return new Attribute(RequestContext.PATH);
    }

    /** Starts a condition on the query parameter {@code name}. */
    public static Attribute query(String name) {
        return new Attribute(RequestContext.QUERY_PREFIX + name);
    }

    /** Returns whether {@code request} matches this condition. */
    public boolean matches(RequestContext request) {
        return condition.matches(request);
    }

    /** Returns a condition that matches if both this condition and {@code other} match. */
    public RequestMatch and(RequestMatch other) {
        return new RequestMatch(new Both(condition, other.condition));
    }

    /** Returns a condition that matches if this condition or {@code other} matches. */
    public RequestMatch or(RequestMatch other) {
        return new RequestMatch(new Either(condition, other.condition));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof RequestMatch that && condition.equals(that.condition);
    }

    @Override
    public int hashCode() {
        return condition.hashCode();
    }

    @Override
    public String toString() {
        return condition.toString();
    }

    private sealed interface Condition {
        boolean matches(RequestContext request);
    }

    private record Test(String attribute, ValueMatch test) implements Condition {
        @Override
        public boolean matches(RequestContext request) {
            return test.passes(request.attribute(attribute));
        }

        @Override
        public String toString() {
            return (attribute.startsWith(RequestContext.QUERY_PREFIX)
                            ? "query " + attribute.substring(RequestContext.QUERY_PREFIX.length())
                            : attribute.replaceFirst("^:", ""))
                    + " " + test;
        }
    }

    private record Both(Condition one, Condition other) implements Condition {
        @Override
        public boolean matches(RequestContext request) {
            return one.matches(request) && other.matches(request);
        }

        @Override
        public String toString() {
            return formatOperand(one) + " and " + formatOperand(other);
        }

        private static String formatOperand(Condition condition) {
            return condition instanceof Either ? "(" + condition + ")" : condition.toString();
        }
    }

    private record Either(Condition one, Condition other) implements Condition {
        @Override
        public boolean matches(RequestContext request) {
            return one.matches(request) || other.matches(request);
        }

        @Override
        public String toString() {
            return one + " or " + other;
        }
    }

    /**
     * Builds a condition on one request attribute. If a request lacks the attribute, only {@link #notIn} and
     * {@link #absent} match.
     *
     * @since 0.1
     */
    public static final class Attribute {
        private final String name;

        private Attribute(String name) {
            this.name = name;
        }

        /** Matches if the attribute equals {@code value}. A query parameter without a value equals the empty string. */
        public RequestMatch is(String value) {
            return when(new ValueMatch.Is(value));
        }

        /** Matches if the attribute starts with {@code value}. */
        public RequestMatch prefix(String value) {
            return when(new ValueMatch.Prefix(value));
        }

        /**
         * Matches if the whole attribute matches the regular expression {@code pattern}. Hostile input can make Java's
         * regular expressions use a lot of time and stack. For untrusted requests, use {@link #satisfies} with a
         * linear-time regex library.
         *
         * @throws java.util.regex.PatternSyntaxException if {@code pattern} is invalid
         */
        public RequestMatch regex(String pattern) {
            return when(ValueMatch.Satisfies.regex(pattern));
        }

        /**
         * Matches if the attribute satisfies a custom predicate. The predicate runs for each request and must not
         * throw.
         *
         * @param text a description such as {@code "ends with .png"}. Conditions with the same description are equal.
         */
        public RequestMatch satisfies(String text, Predicate<String> condition) {
            return when(new ValueMatch.Satisfies(text, condition));
        }

        /** Matches if the request has the attribute. */
        public RequestMatch present() {
            return when(new ValueMatch.Present(true));
        }

        /** Matches if the request does not have the attribute. */
        public RequestMatch absent() {
            return when(new ValueMatch.Present(false));
        }

        /** Matches if the attribute equals one of {@code values}. */
        public RequestMatch in(String... values) {
            return when(new ValueMatch.In(Set.of(values), true));
        }

        /** Matches if the attribute is missing or equals none of {@code values}. */
        public RequestMatch notIn(String... values) {
            return when(new ValueMatch.In(Set.of(values), false));
        }

        private RequestMatch when(ValueMatch test) {
            return new RequestMatch(new Test(name, test));
        }
    }
}
