package io.rollcall.consul;

import io.rollcall.testing.RegistryFaultsContract;
import io.rollcall.testing.process.ConsulAgent;
import io.rollcall.testing.process.RegistryServer;

/** Runs the common fault tests against a real agent. */
class ConsulFaultsContractTest extends RegistryFaultsContract {
    @Override
    protected RegistryServer launch() {
        return ConsulAgent.withData();
    }
}
