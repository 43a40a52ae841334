package io.rollcall.eureka;

import io.rollcall.testing.RegistryFaultsContract;
import io.rollcall.testing.process.EurekaProcess;
import io.rollcall.testing.process.RegistryServer;

/** Runs the common fault tests against Spring Cloud's Eureka server. */
class EurekaFaultsContractTest extends RegistryFaultsContract {
    @Override
    protected RegistryServer launch() {
        return EurekaProcess.shared().ensureRunning();
    }
}
