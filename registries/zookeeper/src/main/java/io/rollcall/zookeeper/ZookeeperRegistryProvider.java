package io.rollcall.zookeeper;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.support.AbstractRegistryProvider;
import java.net.URI;
import java.time.Duration;

/**
 * The backend provider for {@code zookeeper://host:2181,host:2181}. The SDK loads this class through
 * {@link java.util.ServiceLoader}, so applications only configure the URL. This class is thread-safe.
 *
 * <p>The servers must keep {@code zookeeper.multiRead.maxOps} at 500 or more, and
 * {@code zookeeper.multiRead.maxResponseBytes} at 32 MiB or more. A node that becomes unreadable keeps its last data
 * until a node of its service is created or deleted, regardless of {@code discoveryTtl}.
 *
 * <p>With {@code spring.cloud.config.discovery.enabled}, remove Spring Cloud Zookeeper's starter, which waits 10 s at
 * startup even if it is disabled. Armeria's client ignores updates, so it misses an instance that goes from STARTING to
 * UP.
 *
 * <p>Rollcall discovers Dubbo 3's instances, but refuses to register under a Dubbo application's name, because Dubbo's
 * callers cannot read foreign entries. If names collide, give all Rollcall applications another {@code prefix}, and add
 * the old one with {@code alsoDiscoverFrom}.
 *
 * @since 0.1
 */
public final class ZookeeperRegistryProvider extends AbstractRegistryProvider {
    /** The keep-alive interval of an idle watch. The SDK replaces a watch that shows no activity for 35 seconds. */
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(15);

    /** Creates the provider. {@link java.util.ServiceLoader} calls this constructor. */
    public ZookeeperRegistryProvider() {
        super(ZookeeperUrl.FORM);
    }

    /**
     * Creates one backend for all servers of an ensemble.
     *
     * @throws IllegalArgumentException if the URL has an unknown query parameter or an invalid value. Also thrown if
     *     the context has a token or a TLS configuration, which the ZooKeeper client cannot use
     */
    @Override
    public RegistryBackend create(URI endpoint, BackendContext context) {
        return new ZookeeperRegistry(ZookeeperUrl.of(endpoint), context, IDLE_TIMEOUT);
    }
}
