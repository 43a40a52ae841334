package io.rollcall.nacos;

import io.rollcall.model.ServiceInstance;
import io.rollcall.testing.RandomWritesContract;
import io.rollcall.testing.process.NacosProcess;
import java.net.URI;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/** Runs the random test of registrations against a real Nacos 2.3 server. */
@Tag("slow")
class NacosRandomWritesTest extends RandomWritesContract {
    @AutoClose
    private NacosProcess server;

    @BeforeAll
    void start() {
        server = NacosProcess.start(NacosProcess.Version.V2_3);
    }

    @Override
    protected URI url(int endpoint) {
        return server.uri("ttl=60s");
    }

    @Override
    protected int requestsPerHeartbeat() {
        return 2;
    }

    @Override
    protected boolean override(ServiceInstance instance) {
        server.edit("ephemeral=true&weight=0&serviceName=" + instance.service() + "&ip=" + instance.host() + "&port="
                + instance.port());
        return true;
    }

    @Override
    protected ServiceInstance withOverride(ServiceInstance instance) {
        return instance.toBuilder().weight(0).build();
    }
}
