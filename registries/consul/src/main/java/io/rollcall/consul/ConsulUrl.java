package io.rollcall.consul;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rollcall.registry.security.Credentials;
import io.rollcall.registry.support.RegistryUrl;
import java.net.URI;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import okhttp3.HttpUrl;
import org.jspecify.annotations.Nullable;

/**
 * A parsed Consul URL, with the agent's address and the options.
 *
 * <pre>consul://10.0.0.5:8500?dc=dc1&amp;consistency=stale&amp;tag=blue&amp;ttl=30s&amp;token=…</pre>
 *
 * The token never appears in messages or in {@code toString()}.
 *
 * @param datacenter the datacenter to discover services in, or an empty string for the agent's datacenter
 * @param tags the tags to add to each registration
 * @param queryTags the tags that an instance must have to be discovered
 * @param ttl the TTL of a registration
 * @param queries the maximum number of blocking queries per watch
 * @param token the ACL token, or null if the URL has no token
 */
record ConsulUrl(
        RegistryUrl url,
        String datacenter,
        Consistency consistency,
        List<String> tags,
        List<String> queryTags,
        Duration ttl,
        int queries,
        @Nullable String token) {
    static final RegistryUrl.Form FORM = new RegistryUrl.Form(
            "Consul", "consul", 8500, 8501, Set.of("consistency", "dc", "queries", "query-tag", "tag", "token", "ttl"));
    /** Matches tokens that are valid in an HTTP header. */
    private static final String TOKEN_REGEX = "[\\x21-\\x7e]{1,4096}";

    /** Consul's consistency modes for reads. */
    enum Consistency {
        DEFAULT,
        STALE,
        CONSISTENT
    }

    /**
     * Parses a Consul URL.
     *
     * @throws IllegalArgumentException if the URL is invalid. The message includes parameter names but no values
     */
    static ConsulUrl of(URI uri) {
        RegistryUrl url = RegistryUrl.parse(uri, FORM);
        if (url.hasUserInfo()) {
            throw unsupportedBasicAuth(url.toString());
        }
        return new ConsulUrl(
                url,
                Objects.requireNonNullElse(url.parameter("dc"), ""),
                consistency(url),
                url.parameters("tag"),
                url.parameters("query-tag"),
                url.duration("ttl", Duration.ofSeconds(30), Duration.ofSeconds(3), Duration.ofHours(1)),
                url.number("queries", 50, 999),
                url.parameter("token", TOKEN_REGEX, "visible ASCII characters"));
    }

    private static IllegalArgumentException unsupportedBasicAuth(String url) {
        return new IllegalArgumentException("registry: " + url + " with a user and a password (expected: an ACL token,"
                + " set with registryToken(…) or registryTokenFile(…) on the builder, or with ?token=… in the URL)");
    }

    private static Consistency consistency(RegistryUrl url) {
        String value = url.parameter("consistency", "(?i)default|stale|consistent", "default, stale or consistent");
        return value == null ? Consistency.DEFAULT : Consistency.valueOf(value.toUpperCase(Locale.ROOT));
    }

    /** Returns a URL of the agent's API, with {@code segments} appended to the base path. */
    HttpUrl.Builder path(String... segments) {
        HttpUrl.Builder builder = HttpUrl.get(url.base().toString()).newBuilder();
        for (String segment : segments) {
            builder.addPathSegment(segment);
        }
        return builder;
    }

    /**
     * Returns credentials for the URL's token, or {@code configuredCredentials} if the URL has no token.
     *
     * @throws IllegalArgumentException if both the URL and {@code configuredCredentials} have a token, or if
     *     {@code configuredCredentials} is a user name and password
     */
    Credentials credentials(Credentials configuredCredentials) {
        if (configuredCredentials.isBasic()) {
            throw unsupportedBasicAuth(toString());
        }
        String urlToken = token;
        if (urlToken == null) {
            return configuredCredentials;
        }
        if (configuredCredentials != Credentials.none()) {
            throw new IllegalArgumentException("registry: " + this
                    + " with two tokens (expected: one, either ?token=… in the URL or a token on the builder)");
        }
        return Credentials.token(() -> urlToken);
    }

    /** Returns the address, the datacenter and the query tags. The token is omitted. */
    @Override
    public String toString() {
        StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
        if (!datacenter.isEmpty()) {
            query.add("dc=" + URLEncoder.encode(datacenter, UTF_8));
        }
        queryTags.forEach(tag -> query.add("query-tag=" + URLEncoder.encode(tag, UTF_8)));
        return url.toString() + query;
    }
}
