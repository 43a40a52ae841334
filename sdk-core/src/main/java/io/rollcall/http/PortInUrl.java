package io.rollcall.http;

/**
 * The ways in which a balanced client can treat a port in a URL, as in {@code http://user-service:8080/}. A call to a
 * service needs no port, because the registry provides the port of each instance. Choose {@link #IGNORE} if you cannot
 * change URLs that were written for DNS-based discovery, as in Kubernetes or Docker Compose.
 *
 * @since 0.1
 */
public enum PortInUrl {
    /**
     * Treats a URL with a port as an external host. The host is resolved through DNS, and the call is not
     * load-balanced. If the DNS lookup fails, the exception explains how to enable load balancing. The scheme's default
     * port (80 or 443) is treated as no port.
     */
    DIRECT,
    /** Ignores the port and load-balances the call if the host is a service name. */
    IGNORE
}
