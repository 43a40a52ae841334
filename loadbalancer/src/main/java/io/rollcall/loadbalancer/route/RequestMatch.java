package io.rollcall.loadbalancer.route;

import io.rollcall.model.RequestContext;
import io.rollcall.model.internal.NullChecks;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A condition on a request's attributes, for use in {@link Route#when}. Conditions that were built in the same way are
 * equal. This class is immutable and thread-safe.
 *
 * <p>Repeated headers are joined with commas, and a query parameter without a value is an empty string. {@code Cookie}
 * and {@code Content-Type} include the values that OkHttp adds.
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
        Objects.requireNonNull(name, "attribute: name");
        return new Attribute(RequestContext.canonical(name));
    }

    /**
     * Starts a condition on the header {@code name}, ignoring the case of the name. A header is an {@link #attribute}.
     */
    public static Attribute header(String name) {
        Objects.requireNonNull(name, "header: name");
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
        Objects.requireNonNull(name, "query: name");
        return new Attribute(RequestContext.QUERY_PREFIX + name);
    }

    /** Returns whether {@code request} matches this condition. */
    public boolean matches(RequestContext request) {
        return condition.matches(request);
    }

    /** Returns a condition that matches if both this condition and {@code other} match. */
    public RequestMatch and(RequestMatch other) {
        Objects.requireNonNull(other, "and: other");
        return new RequestMatch(new And(condition, other.condition));
    }

    /** Returns a condition that matches if this condition or {@code other} matches. */
    public RequestMatch or(RequestMatch other) {
        Objects.requireNonNull(other, "or: other");
        return new RequestMatch(new Or(condition, other.condition));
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

    private record AttributeCondition(String attribute, ValueMatch test) implements Condition {
        @Override
        public boolean matches(RequestContext request) {
            return test.matches(request.attribute(attribute));
        }

        @Override
        public String toString() {
            return (attribute.startsWith(RequestContext.QUERY_PREFIX)
                            ? "query " + attribute.substring(RequestContext.QUERY_PREFIX.length())
                            : attribute.replaceFirst("^:", ""))
                    + " " + test;
        }
    }

    private record And(Condition left, Condition right) implements Condition {
        @Override
        public boolean matches(RequestContext request) {
            return left.matches(request) && right.matches(request);
        }

        @Override
        public String toString() {
            return formatOperand(left) + " and " + formatOperand(right);
        }

        private static String formatOperand(Condition condition) {
            return condition instanceof Or ? "(" + condition + ")" : condition.toString();
        }
    }

    private record Or(Condition left, Condition right) implements Condition {
        @Override
        public boolean matches(RequestContext request) {
            return left.matches(request) || right.matches(request);
        }

        @Override
        public String toString() {
            return left + " or " + right;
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
            Objects.requireNonNull(value, "is: value");
            return toMatch(new ValueMatch.Is(value));
        }

        /** Matches if the attribute starts with {@code value}. */
        public RequestMatch prefix(String value) {
            Objects.requireNonNull(value, "prefix: value");
            return toMatch(new ValueMatch.Prefix(value));
        }

        /**
         * Matches if the whole attribute matches the regular expression {@code pattern}. Hostile input can make Java's
         * regular expressions use a lot of time and stack. For untrusted requests, use {@link #satisfies} with a
         * linear-time regex library.
         *
         * @throws java.util.regex.PatternSyntaxException if {@code pattern} is invalid
         */
        public RequestMatch regex(String pattern) {
            Objects.requireNonNull(pattern, "regex: pattern");
            return toMatch(ValueMatch.Satisfies.regex(pattern));
        }

        /**
         * Matches if the attribute satisfies a custom predicate. The predicate runs for each request and must not
         * throw.
         *
         * @param text a description such as {@code "ends with .png"}. Conditions with the same description are equal.
         */
        public RequestMatch satisfies(String text, Predicate<String> condition) {
            Objects.requireNonNull(text, "satisfies: text");
            Objects.requireNonNull(condition, "satisfies: condition");
            return toMatch(new ValueMatch.Satisfies(text, condition));
        }

        /** Matches if the request has the attribute. */
        public RequestMatch present() {
            return toMatch(new ValueMatch.Present(true));
        }

        /** Matches if the request does not have the attribute. */
        public RequestMatch absent() {
            return toMatch(new ValueMatch.Present(false));
        }

        /** Matches if the attribute equals one of {@code values}. */
        public RequestMatch in(String... values) {
            NullChecks.requireNoNulls(values, "in: values");
            return toMatch(new ValueMatch.In(Set.of(values), true));
        }

        /** Matches if the attribute is missing or equals none of {@code values}. */
        public RequestMatch notIn(String... values) {
            NullChecks.requireNoNulls(values, "notIn: values");
            return toMatch(new ValueMatch.In(Set.of(values), false));
        }

        private RequestMatch toMatch(ValueMatch test) {
            return new RequestMatch(new AttributeCondition(name, test));
        }
    }
}
