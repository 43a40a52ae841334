package io.rollcall.internal.registry.http;

import java.net.URI;
import java.util.Collection;
import okhttp3.HttpUrl;

/**
 * The base URL of a registry and the paths of the native protocol. The URL never contains credentials. This class is
 * immutable.
 */
record RegistryEndpoint(HttpUrl base) {

    /**
     * Creates an endpoint from {@code uri}.
     *
     * @throws IllegalArgumentException if {@code uri} is not an HTTP URL, or has user info, a query or a fragment
     */
    static RegistryEndpoint of(URI uri) {
        HttpUrl url = HttpUrl.parse(uri.toString());
        if (url == null || uri.getRawUserInfo() != null || url.query() != null || url.fragment() != null) {
            throw new IllegalArgumentException("registry: " + uri.getScheme() + "://" + (url == null ? "" : url.host())
                    + "… (expected: http://host:port or https://host:port, optionally a path, no query)");
        }
        if (url.pathSegments()
                .contains("eureka")) { // The user probably copied the URL from eureka.client.service-url.defaultZone.
            throw new IllegalArgumentException("registry: " + new RegistryEndpoint(url)
                    + " (expected: a server of Rollcall's own protocol, and this is Eureka's). Next: write eureka://"
                    + uri.getRawAuthority() + ", and add rollcall-backend-eureka.");
        }
        return new RegistryEndpoint(url);
    }

    HttpUrl register() {
        return path("services", "register");
    }

    HttpUrl services() {
        return path("services");
    }

    HttpUrl instances(String service) {
        return path("services", service, "instances");
    }

    HttpUrl instance(String service, String id, long generation) {
        return path("services", service, "instances", id)
                .newBuilder()
                .addQueryParameter("generation", Long.toString(generation))
                .build();
    }

    HttpUrl heartbeat(String service, String id) {
        return path("services", service, "instances", id, "heartbeat");
    }

    HttpUrl heartbeats(String group) {
        return path("services", "heartbeats")
                .newBuilder()
                .addQueryParameter("group", group)
                .build();
    }

    HttpUrl events(Collection<String> services) {
        HttpUrl.Builder url = path("services", "events").newBuilder().addQueryParameter("changes", "true");
        services.forEach(service -> url.addQueryParameter("service", service));
        return url.build();
    }

    String host() {
        return base.host();
    }

    boolean isSameOrigin(HttpUrl other) {
        return base.scheme().equals(other.scheme()) && base.host().equals(other.host()) && base.port() == other.port();
    }

    private HttpUrl path(String... segments) {
        HttpUrl.Builder url = base.newBuilder();
        for (String segment : segments) {
            url.addPathSegment(segment);
        }
        return url.build();
    }

    /** Returns the scheme, host, port and path, for use in messages. */
    @Override
    public String toString() {
        String text = base.toString();
        return text.endsWith("/") ? text.substring(0, text.length() - 1) : text;
    }
}
