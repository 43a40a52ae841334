package io.rollcall.zookeeper;

import io.rollcall.testing.RegistryFaultsContract;
import io.rollcall.testing.process.RegistryServer;

/** Runs the common fault tests against a real server. */
class ZookeeperFaultsContractTest extends RegistryFaultsContract {
    @Override
    protected RegistryServer launch() {
        return ZookeeperServer.start();
    }
}
