package io.rollcall.etcd;

import io.rollcall.registry.support.RegistryUrl;
import java.net.URI;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import okhttp3.HttpUrl;

/**
 * A parsed etcd URL, with a member's address and the options.
 *
 * <pre>etcd://10.0.0.5:2379?prefix=/shop/services&amp;ttl=30s</pre>
 *
 * @param prefix the key prefix of all services, without a trailing slash
 * @param ttl the TTL of the lease
 */
record EtcdUrl(RegistryUrl url, String prefix, Duration ttl) {
    static final RegistryUrl.Form FORM = new RegistryUrl.Form("etcd", "etcd", 2379, 2379, Set.of("prefix", "ttl"));

    private static final String DEFAULT_PREFIX = "/rollcall/services";
    private static final String PREFIX_REGEX = "[\\x21-\\x7e]{0,255}[\\x21-\\x7e&&[^/]]";

    /**
     * Parses an etcd URL.
     *
     * @throws IllegalArgumentException if the URL is invalid
     */
    static EtcdUrl of(URI uri) {
        RegistryUrl url = RegistryUrl.parse(uri, FORM);
        String prefix = url.parameter("prefix", PREFIX_REGEX, "1 to 256 visible ASCII characters, no slash at the end");
        return new EtcdUrl(
                url,
                Objects.requireNonNullElse(prefix, DEFAULT_PREFIX),
                url.duration("ttl", Duration.ofSeconds(30), Duration.ofSeconds(3), Duration.ofHours(1)));
    }

    /** Returns the gateway URL for an API path such as {@code kv/range}. */
    HttpUrl apiUrl(String path) {
        return HttpUrl.get(url.base().toString())
                .newBuilder()
                .addPathSegment("v3")
                .addPathSegments(path)
                .build();
    }

    /** Returns the address and any non-default prefix. URLs with different prefixes identify different registries. */
    @Override
    public String toString() {
        return prefix.equals(DEFAULT_PREFIX) ? url.toString() : url + "?prefix=" + prefix;
    }
}
