/**
 * The gossip backend for Rollcall. This module has no public API. The SDK loads it based on the scheme of the registry
 * URL.
 */
module io.rollcall.gossip {
    requires io.rollcall.registry;
    requires msgpack.core;
    requires org.slf4j;

    provides io.rollcall.registry.RegistryBackendProvider with
            io.rollcall.gossip.GossipRegistryProvider;
}
