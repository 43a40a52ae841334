package io.rollcall.nacos;

import io.rollcall.testing.process.NacosProcess;

class Nacos31FleetTest extends NacosFleetContract {
    Nacos31FleetTest() {
        super(NacosProcess.Version.V3_1);
    }
}
