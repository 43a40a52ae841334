package io.rollcall.dns;

import io.rollcall.model.ServiceInstance;
import java.net.InetAddress;
import okhttp3.HttpUrl;
import org.jspecify.annotations.Nullable;

/**
 * An endpoint of a service, as found in DNS.
 *
 * @param target the DNS name of the host
 * @param address the address of the host, or null if the host has no address
 * @param priority the SRV priority, where lower values are preferred, or -1 if there is no SRV record
 * @param weight the SRV weight, which is relative to other records with the same priority
 */
record Endpoint(String target, @Nullable InetAddress address, int port, int priority, int weight) {

    /** Returns an endpoint for an address that has no SRV record. */
    static Endpoint of(String target, InetAddress address, int port) {
        return new Endpoint(target, address, port, -1, 0);
    }

    /** Returns a key that is equal for endpoints with the same address and port. */
    String authority() {
        return (address == null ? target : address.getHostAddress()) + " " + port;
    }

    /**
     * Converts this endpoint to an instance.
     *
     * @param weight the Rollcall weight
     * @throws IllegalArgumentException if the instance is invalid. The message starts with the name of the invalid
     *     field
     */
    ServiceInstance toInstance(String service, int weight) {
        if (address == null) {
            throw new IllegalArgumentException("target: " + target + " (expected: a host with an address)");
        }
        ServiceInstance.Builder builder =
                ServiceInstance.named(service).host(formatAddress(address)).port(port);
        if (priority >= 0) {
            builder.metadata("priority", Integer.toString(priority));
        }
        if (weight != ServiceInstance.DEFAULT_WEIGHT) {
            builder.weight(weight);
        }
        return builder.build();
    }

    /**
     * Formats an address. IPv6 addresses use the short form of RFC 5952, which {@link InetAddress} does not produce.
     */
    private static String formatAddress(InetAddress address) {
        HttpUrl url = new HttpUrl.Builder()
                .scheme("http")
                .host(address.getHostAddress())
                .build();
        return url.host();
    }
}
