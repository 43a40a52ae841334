package io.rollcall.spring.http;

import io.rollcall.model.ServiceInstance;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import okhttp3.Dns;
import okhttp3.Interceptor;
import okhttp3.Response;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.http.client.HttpClientSettings;
import org.springframework.boot.http.client.InetAddressFilter;

/**
 * Applies Spring Boot's InetAddressFilter to external hosts. This interceptor runs after load balancing, and again for
 * each redirect. It requires Spring Boot 4.1 or newer, and is thread-safe.
 */
record AddressFilterInterceptor(InetAddressFilter filter) implements Interceptor {
    /** Returns an interceptor for the filter in {@code settings}, or null if there is no filter. */
    static @Nullable Interceptor of(HttpClientSettings settings) {
        InetAddressFilter filter = settings.inetAddressFilter();
        return filter == null ? null : new AddressFilterInterceptor(filter);
    }

    @Override
    public Response intercept(Chain chain) throws IOException {
        if (chain.request().tag(ServiceInstance.class) != null) {
            return chain.proceed(chain.request());
        }
        String host = chain.request().url().host();
        Dns dns = new FilteredDns(host, filter, chain.getDns());
        dns.lookup(host); // OkHttp does not look up an IP address, or a host behind a proxy.
        return chain.withDns(dns).proceed(chain.request());
    }

    /**
     * Filters the addresses of {@code host}, but not those of a proxy. This is a record because OkHttp reuses a
     * connection only for an equal Dns.
     */
    private record FilteredDns(String host, InetAddressFilter filter, Dns delegate) implements Dns {
        @Override
        public List<InetAddress> lookup(String name) throws UnknownHostException {
            List<InetAddress> addresses = delegate.lookup(name);
            if (!name.equals(host)) {
                return addresses;
            }
            List<InetAddress> allowedAddresses =
                    addresses.stream().filter(filter::matches).toList();
            if (allowedAddresses.isEmpty()) {
                throw new UnknownHostException(host + ": the application's InetAddressFilter rejects all addresses of"
                        + " this host. Next: if the host is trusted, allow its address in that filter.");
            }
            return allowedAddresses;
        }
    }
}
