package io.rollcall.gossip;

import io.rollcall.testing.RegistryFaultsContract;
import io.rollcall.testing.process.RegistryServer;

/** Runs the common fault tests with a Serf agent as the seed. */
class GossipFaultsContractTest extends RegistryFaultsContract {
    @Override
    protected RegistryServer launch() {
        return SerfAgent.start("seed");
    }
}
