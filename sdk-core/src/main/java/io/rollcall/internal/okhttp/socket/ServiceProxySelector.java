package io.rollcall.internal.okhttp.socket;

import io.rollcall.internal.okhttp.request.ServiceHosts;
import java.io.IOException;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.util.List;
import okhttp3.HttpUrl;
import org.jspecify.annotations.Nullable;

/**
 * A proxy selector that uses no proxy for services and delegates for external hosts. This class is thread-safe if the
 * wrapped selector is thread-safe.
 *
 * <p>Selectors with the same delegate are equal, because OkHttp shares connections only between calls with equal
 * selectors.
 */
public final class ServiceProxySelector extends ProxySelector {
    private final ServiceHosts hosts;
    private final ProxySelector delegate;

    private ServiceProxySelector(ServiceHosts hosts, ProxySelector delegate) {
        this.hosts = hosts;
        this.delegate = delegate;
    }

    /**
     * Wraps a proxy selector.
     *
     * @param delegate the selector for external hosts; it is unwrapped if it belongs to a client that is already
     *     balanced
     */
    public static ServiceProxySelector of(ServiceHosts hosts, ProxySelector delegate) {
        return new ServiceProxySelector(
                hosts, delegate instanceof ServiceProxySelector wrapper ? wrapper.delegate : delegate);
    }

    @Override
    public List<Proxy> select(URI uri) {
        HttpUrl url = HttpUrl.get(uri);
        return url != null && hosts.serviceOf(url) != null ? List.of(Proxy.NO_PROXY) : delegate.select(uri);
    }

    @Override
    public void connectFailed(URI uri, SocketAddress proxy, IOException e) {
        delegate.connectFailed(uri, proxy, e);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ServiceProxySelector that && hosts == that.hosts && delegate.equals(that.delegate);
    }

    @Override
    public int hashCode() {
        return 31 * System.identityHashCode(hosts) + delegate.hashCode();
    }
}
