package io.rollcall.nacos;

import io.rollcall.testing.RegistryFaultsContract;
import io.rollcall.testing.process.NacosProcess;
import io.rollcall.testing.process.RegistryServer;
import org.junit.jupiter.api.Tag;

/** Runs the common fault tests against a real Nacos 2.3 server. */
@Tag("slow")
class Nacos23FaultsTest extends RegistryFaultsContract {
    @Override
    protected RegistryServer launch() {
        return NacosProcess.start(NacosProcess.Version.V2_3);
    }
}
