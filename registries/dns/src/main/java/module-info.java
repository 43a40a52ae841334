/**
 * The DNS backend for Rollcall. This module has no public API. The SDK loads it based on the scheme of the registry
 * URL.
 */
module io.rollcall.dns {
    requires io.rollcall.registry;
    requires okhttp3;
    requires org.dnsjava;

    provides io.rollcall.registry.RegistryBackendProvider with
            io.rollcall.dns.DnsRegistryProvider;
}
