package io.rollcall.etcd;

import io.rollcall.testing.RegistryFaultsContract;
import io.rollcall.testing.process.RegistryServer;

/** Runs the common fault tests against a real server. */
class EtcdFaultsContractTest extends RegistryFaultsContract {
    @Override
    protected RegistryServer launch() {
        return EtcdServer.start();
    }
}
