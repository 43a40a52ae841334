package io.rollcall.spring.invariants;

import java.io.IOException;
import java.net.http.HttpClient;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManager;
import org.eclipse.jetty.client.AbstractConnectionPool;
import org.eclipse.jetty.client.WWWAuthenticationProtocolHandler;
import org.eclipse.jetty.http.HttpCookieStore;
import org.eclipse.jetty.util.component.LifeCycle;
import reactor.netty.resources.ConnectionPoolMetrics;
import reactor.netty.resources.ConnectionProvider;
import reactor.netty.resources.LoopResources;

/** The HTTP libraries under Spring's clients. Their own retries and cookie stores are disabled. Thread-safe. */
final class Libraries implements AutoCloseable {
    private final PoolingHttpClientConnectionManager apachePool = new PoolingHttpClientConnectionManager();
    private final List<ConnectionPoolMetrics> nettyPools = new CopyOnWriteArrayList<>();
    private final LoopResources loops = LoopResources.create("library", 2, true);
    private final ConnectionProvider nettyPool = ConnectionProvider.builder("library")
            .metrics(true, () -> (name, id, address, pool) -> nettyPools.add(pool))
            .build();

    private final List<ConnectionPoolMetrics> gatewayPools = new CopyOnWriteArrayList<>();
    private final ConnectionProvider gatewayPool = ConnectionProvider.builder("gateway")
            .maxConnections(500)
            .metrics(true, () -> (name, id, address, pool) -> gatewayPools.add(pool))
            .build();

    private final ConnectionProvider blockingNettyPool = ConnectionProvider.create("blocking", 500);

    final HttpClient jdk =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    final CloseableHttpClient apache = HttpClients.custom()
            .setConnectionManager(apachePool)
            .disableAutomaticRetries()
            .disableCookieManagement()
            .build();
    final org.eclipse.jetty.client.HttpClient jetty = new org.eclipse.jetty.client.HttpClient();
    final reactor.netty.http.client.HttpClient netty =
            reactor.netty.http.client.HttpClient.create(nettyPool).runOn(loops);
    final reactor.netty.http.client.HttpClient gatewayNetty =
            reactor.netty.http.client.HttpClient.create(gatewayPool).runOn(loops);

    /**
     * The connections of this client are not counted. If a thread is interrupted just as its response arrives, Spring's
     * request factory drops the response without releasing the connection, also without Rollcall.
     */
    final reactor.netty.http.client.HttpClient blockingNetty =
            reactor.netty.http.client.HttpClient.create(blockingNettyPool).runOn(loops);

    Libraries() {
        jetty.setHttpCookieStore(new HttpCookieStore.Empty());
        // If a request has a body, the result of Jetty's redirects and authentication depends on timing.
        jetty.setFollowRedirects(false);
        LifeCycle.start(jetty);
        jetty.getProtocolHandlers().remove(WWWAuthenticationProtocolHandler.NAME);
    }

    /** Returns the number of connections that are in use, for each library that reveals it. */
    Map<String, Integer> connectionsInUse() {
        return Map.of(
                "Apache",
                apachePool.getTotalStats().getLeased(),
                "Jetty",
                jetty.getDestinations().stream()
                        .mapToInt(destination ->
                                ((AbstractConnectionPool) destination.getConnectionPool()).getActiveConnectionCount())
                        .sum(),
                "Reactor Netty",
                countAcquired(nettyPools),
                "Gateway's Reactor Netty",
                countAcquired(gatewayPools));
    }

    private static int countAcquired(List<ConnectionPoolMetrics> pools) {
        return pools.stream().mapToInt(ConnectionPoolMetrics::acquiredSize).sum();
    }

    @Override
    public void close() throws IOException {
        jdk.shutdownNow();
        LifeCycle.stop(jetty);
        apache.close();
        nettyPool.dispose();
        gatewayPool.dispose();
        blockingNettyPool.dispose();
        loops.dispose();
    }
}
