package io.rollcall.zookeeper;

import io.rollcall.registry.support.RegistryUrl;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.zookeeper.common.PathUtils;

/**
 * A parsed ZooKeeper URL, with the servers of the ensemble, the base path and the options.
 *
 * <pre>zookeeper://10.0.0.5:2181,10.0.0.6:2181/shop?format=curator&amp;ttl=30s</pre>
 *
 * @param servers the ZooKeeper connect string, {@code host:port,host:port}
 * @param root the path of the parent node of all services
 * @param isForCurator whether to write instances without Spring Cloud's payload. Spring Cloud clients need this
 *     payload. Plain Curator clients reject the payload if they expect another type. Rollcall reads both formats,
 *     regardless of this setting
 * @param ttl the session timeout, which is how long instances stay registered after the connection is lost
 */
record ZookeeperUrl(String servers, String root, boolean isForCurator, Duration ttl) {
    static final RegistryUrl.Form FORM =
            new RegistryUrl.Form("ZooKeeper", "zookeeper", 2181, 0, Set.of("format", "prefix", "ttl"));

    /** The default root of Spring Cloud, which Curator's examples also use. */
    private static final String DEFAULT_PREFIX = "/services";

    /**
     * Parses a ZooKeeper URL.
     *
     * @throws IllegalArgumentException if the URL is invalid
     */
    static ZookeeperUrl of(URI uri) {
        List<RegistryUrl> servers = RegistryUrl.parseEach(uri, FORM);
        RegistryUrl firstUrl = servers.get(0);
        return new ZookeeperUrl(
                servers.stream().map(ZookeeperUrl::hostAndPort).collect(Collectors.joining(",")),
                root(firstUrl),
                "curator".equals(firstUrl.parameter("format", "spring|curator", "spring or curator")),
                firstUrl.duration("ttl", Duration.ofSeconds(30), Duration.ofSeconds(3), Duration.ofHours(1)));
    }

    private static String hostAndPort(RegistryUrl url) {
        return (url.host().indexOf(':') < 0 ? url.host() : "[" + url.host() + "]") + ":" + url.port();
    }

    private static String root(RegistryUrl url) {
        String prefix = Objects.requireNonNullElse(url.parameter("prefix"), DEFAULT_PREFIX);
        String root = url.base().getPath().replaceFirst("^/$", "") + prefix;
        try {
            PathUtils.validatePath(root);
            return root;
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "registry: path or query prefix (expected: a path of ZooKeeper, as in /shop?prefix="
                            + DEFAULT_PREFIX + ", without a slash at the end)",
                    e);
        }
    }

    /** Returns the scheme, the servers and the path. URLs with different paths identify different registries. */
    @Override
    public String toString() {
        String path = root.endsWith(DEFAULT_PREFIX)
                ? root.substring(0, root.length() - DEFAULT_PREFIX.length())
                : "?prefix=" + root;
        return "zookeeper://" + servers + path;
    }
}
