package io.rollcall.nacos;

import io.rollcall.registry.support.RegistryUrl;
import java.net.URI;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import okhttp3.HttpUrl;
import org.jspecify.annotations.Nullable;

/**
 * A parsed Nacos URL, with the server's address, the location of the instances and the options.
 *
 * <pre>
 * nacos://10.0.0.5:8848/nacos?namespace=shop&amp;group=DEFAULT_GROUP&amp;cluster=DEFAULT&amp;ttl=15s&amp;poll=5s&amp;push=true
 * </pre>
 *
 * @param api the base URL of the API. The default path is {@code /nacos}
 * @param cluster the cluster in which instances are registered
 * @param ephemeral true if instances need heartbeats, or false if they stay until they are deregistered
 * @param ttl the time without a heartbeat after which an instance becomes unhealthy. Nacos removes the instance after
 *     twice this time
 * @param pollInterval the polling interval
 * @param push whether the server should push changes
 */
record NacosUrl(
        RegistryUrl url,
        HttpUrl api,
        String namespace,
        String group,
        String cluster,
        boolean ephemeral,
        Duration ttl,
        Duration pollInterval,
        boolean push) {
    static final RegistryUrl.Form FORM = new RegistryUrl.Form(
            "Nacos", "nacos", 8848, 8848, Set.of("cluster", "ephemeral", "group", "namespace", "poll", "push", "ttl"));
    /** The server's default time without a heartbeat after which an instance becomes unhealthy. */
    static final Duration DEFAULT_TTL = Duration.ofSeconds(15);

    static final String DEFAULT_CLUSTER = "DEFAULT";

    private static final String DEFAULT_NAMESPACE = "public";
    private static final String DEFAULT_GROUP = "DEFAULT_GROUP";
    /** Matches valid namespace, group and cluster names. */
    private static final String NAME_REGEX = "[A-Za-z0-9_.:-]{1,64}";

    private static final int GRPC_PORT_OFFSET = 1_000;
    private static final int MAX_PORT = 65_535;

    /**
     * The maximum TTL. Nacos always removes an instance after three minutes without a heartbeat, and Rollcall sets the
     * removal time to twice the TTL.
     */
    private static final Duration MAX_TTL = Duration.ofSeconds(90);

    private static final Duration MAX_POLL_INTERVAL = Duration.ofHours(1);

    /**
     * Parses a Nacos URL.
     *
     * @throws IllegalArgumentException if the URL is invalid
     */
    static NacosUrl of(URI uri) {
        RegistryUrl url = RegistryUrl.parse(uri, FORM);
        return new NacosUrl(
                url,
                HttpUrl.get(url.api("nacos").toString()),
                name(url, "namespace", DEFAULT_NAMESPACE),
                name(url, "group", DEFAULT_GROUP),
                name(url, "cluster", DEFAULT_CLUSTER),
                isTrue(url, "ephemeral"),
                url.duration("ttl", DEFAULT_TTL, Duration.ofSeconds(3), MAX_TTL),
                url.duration("poll", Duration.ofSeconds(5), Duration.ofSeconds(1), MAX_POLL_INTERVAL),
                isTrue(url, "push"));
    }

    private static String name(RegistryUrl url, String parameter, String defaultValue) {
        String value = url.parameter(parameter, NAME_REGEX, "1 to 64 characters of A-Za-z0-9_.:-");
        return Objects.requireNonNullElse(value, defaultValue);
    }

    private static boolean isTrue(RegistryUrl url, String parameter) {
        return !"false".equals(url.parameter(parameter, "true|false", "true or false"));
    }

    HttpUrl.Builder path(String segments) {
        return api.newBuilder().addPathSegments(segments);
    }

    /** Returns an API URL with the namespace and group parameters. */
    HttpUrl.Builder group(String segments) {
        return path(segments).addQueryParameter("namespaceId", namespace).addQueryParameter("groupName", group);
    }

    HttpUrl.Builder service(String segments, String service) {
        GroupedName groupedName = groupedName(service);
        return path(segments)
                .addQueryParameter("namespaceId", namespace)
                .addQueryParameter("groupName", groupedName.group())
                .addQueryParameter("serviceName", groupedName.name());
    }

    /** Returns the Nacos group and name for the service name that callers use. */
    GroupedName groupedName(String service) {
        return GroupedName.of(service, group);
    }

    /**
     * Returns the gRPC address for pushed changes, using the same port as native Nacos clients. Returns null if push is
     * disabled.
     */
    @Nullable
    HttpUrl grpc() {
        int port = api.port() + GRPC_PORT_OFFSET;
        return push && port <= MAX_PORT
                ? new HttpUrl.Builder()
                        .scheme(api.scheme())
                        .host(api.host())
                        .port(port)
                        .build()
                : null;
    }

    /**
     * Returns the address and any non-default namespace and group. URLs that differ in these values identify different
     * registries.
     */
    @Override
    public String toString() {
        String query = (namespace.equals(DEFAULT_NAMESPACE) ? "" : "&namespace=" + namespace)
                + (group.equals(DEFAULT_GROUP) ? "" : "&group=" + group);
        return url + query.replaceFirst("&", "?");
    }
}
