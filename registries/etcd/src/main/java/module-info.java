/**
 * The etcd backend for Rollcall. This module has no public API. The SDK loads it based on the scheme of the registry
 * URL.
 */
module io.rollcall.etcd {
    requires io.rollcall.registry;
    requires okhttp3;
    requires okio;
    requires tools.jackson.databind;

    provides io.rollcall.registry.RegistryBackendProvider with
            io.rollcall.etcd.EtcdRegistryProvider;
}
