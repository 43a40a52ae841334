package io.rollcall.nacos;

import io.rollcall.testing.process.NacosProcess;

class Nacos23FleetTest extends NacosFleetContract {
    Nacos23FleetTest() {
        super(NacosProcess.Version.V2_3);
    }
}
