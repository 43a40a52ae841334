package io.rollcall.internal.okhttp.socket;

import io.rollcall.internal.address.AllowedNetworks;
import io.rollcall.model.ServiceInstance;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.HostnameVerifier;
import javax.net.ssl.SSLSession;
import okhttp3.Dns;
import okhttp3.Interceptor;
import org.jspecify.annotations.Nullable;

/**
 * Directs a call to an instance without changing its URL. Cookies, caches, redirects, the Host header and certificate
 * checks therefore all use the service name. Calls to instances bypass proxies, and connect only to addresses in the
 * allowed networks.
 *
 * <p>Changing a setting on a chain copies the chain on every call. To avoid that cost, the
 * {@linkplain InstanceSocketFactory socket factory} and the {@linkplain ServiceProxySelector proxy selector} are set
 * once on the client.
 *
 * <p>An instance's certificate must match the service name, or the name in the instance's {@value #TLS_NAME} metadata.
 * The certificate is never checked against the instance's address, because any server could be listening at that
 * address.
 */
public final class InstanceRoute {
    static final String TLS_NAME = "tls.name";

    private InstanceRoute() {}

    public static Interceptor.Chain to(
            ServiceInstance instance,
            String service,
            AllowedNetworks networks,
            InstanceSocketFactory sockets,
            Interceptor.Chain chain) {
        Dns dns = new InstanceDns(service, instance.host(), instance.port(), networks, chain.getDns());
        Interceptor.Chain directed = chain.withDns(dns).withRetryOnConnectionFailure(false);
        if (chain.getProxy() != null || !(chain.getProxySelector() instanceof ServiceProxySelector)) {
            directed = directed.withProxy(Proxy.NO_PROXY);
        }
        if (chain.getSocketFactory() != sockets) {
            directed = directed.withSocketFactory(sockets);
        }
        if (!instance.secure()) {
            return directed;
        }
        directed = LazyTls.preparedIn(directed);
        String certified = instance.metadata(TLS_NAME);
        return certified == null
                ? directed
                : directed.withHostnameVerifier(new CertifiedName(service, certified, chain.getHostnameVerifier()));
    }

    /**
     * Resolves {@code service} to the addresses of one instance, and resolves other hosts with {@code usual}. OkHttp
     * shares connections only between calls with equal Dns objects, so each instance gets separate connections.
     *
     * @param port the instance's port, which distinguishes instances on the same host
     */
    private record InstanceDns(String service, String host, int port, AllowedNetworks networks, Dns usual)
            implements Dns {
        @Override
        public List<InetAddress> lookup(String hostname) throws UnknownHostException {
            if (!hostname.equals(service)) {
                return usual.lookup(hostname);
            }
            List<InetAddress> addresses = networks.lookup(host, usual);
            List<InetAddress> named = new ArrayList<>(addresses.size());
            for (InetAddress address : addresses) {
                named.add(InstanceSocketFactory.named(service, port, address));
            }
            return named;
        }

        // This method is written by hand. The equals() that Java generates for a record is slow on its first call and
        // would delay the first request.

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof InstanceDns that
                    && port == that.port
                    && host.equals(that.host)
                    && service.equals(that.service)
                    && networks.equals(that.networks)
                    && usual.equals(that.usual);
        }

        @Override
        public int hashCode() {
            return 31 * (31 * service.hashCode() + host.hashCode()) + port;
        }
    }

    /**
     * Verifies the certificate against the name {@code certified} instead of the service name. OkHttp reuses a
     * connection only for calls with equal verifiers. As a record, this verifier equals any other verifier with the
     * same components.
     */
    private record CertifiedName(String service, String certified, HostnameVerifier usual) implements HostnameVerifier {
        @Override
        public boolean verify(String hostname, SSLSession session) {
            return usual.verify(hostname.equals(service) ? certified : hostname, session);
        }
    }
}
