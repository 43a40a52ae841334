package io.rollcall.nacos;

import io.rollcall.testing.process.NacosProcess;
import org.junit.jupiter.api.Tag;

/** Imitates the defaults of Nacos 3.2, which has no V1 API and whose admin API needs a login. */
@Tag("slow")
class NacosWithoutV1ContractTest extends RealServerContract {
    NacosWithoutV1ContractTest() {
        super(
                NacosProcess.Version.V3_1,
                "-Dnacos.core.api.compatibility.client.enabled=false",
                "-Dnacos.core.auth.admin.enabled=true");
    }
}
