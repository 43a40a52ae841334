package io.rollcall.internal.http;

import java.io.IOException;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.util.List;
import okhttp3.HttpUrl;
import org.jspecify.annotations.Nullable;

/**
 * A proxy selector that uses no proxy for services and delegates for all other hosts. Thread-safe if the delegate is.
 *
 * <p>Selectors with the same delegate are equal, because OkHttp shares connections only between calls with equal
 * selectors.
 */
final class ServiceProxies extends ProxySelector {
    private final ServiceHosts hosts;
    private final ProxySelector usual;

    private ServiceProxies(ServiceHosts hosts, ProxySelector usual) {
        this.hosts = hosts;
        this.usual = usual;
    }

    /**
     * Wraps a proxy selector.
     *
     * @param usual the selector for other hosts; it is unwrapped if it belongs to a client that is already balanced
     */
    static ServiceProxies of(ServiceHosts hosts, ProxySelector usual) {
        return new ServiceProxies(hosts, usual instanceof ServiceProxies known ? known.usual : usual);
    }

    @Override
    public List<Proxy> select(URI uri) {
        HttpUrl url = HttpUrl.get(uri);
        return url != null && hosts.serviceOf(url) != null ? List.of(Proxy.NO_PROXY) : usual.select(uri);
    }

    @Override
    public void connectFailed(URI uri, SocketAddress proxy, IOException e) {
        usual.connectFailed(uri, proxy, e);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ServiceProxies that && hosts == that.hosts && usual.equals(that.usual);
    }

    @Override
    public int hashCode() {
        return 31 * System.identityHashCode(hosts) + usual.hashCode();
    }
}
