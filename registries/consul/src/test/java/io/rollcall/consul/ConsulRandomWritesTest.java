package io.rollcall.consul;

import io.rollcall.model.ServiceInstance;
import io.rollcall.testing.RandomWritesContract;
import io.rollcall.testing.process.ConsulAgent;
import java.net.URI;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;

/** Runs the random test of registrations against two real agents of one cluster. */
class ConsulRandomWritesTest extends RandomWritesContract {
    @AutoClose
    private ConsulAgent server;

    @AutoClose
    private ConsulAgent client;

    @BeforeAll
    void start() {
        server = ConsulAgent.inMemory();
        client = ConsulAgent.clientOf(server);
    }

    @Override
    protected URI url(int endpoint) {
        return agent(endpoint).uri("ttl=60s");
    }

    @Override
    protected int requestsPerHeartbeat() {
        return 2;
    }

    @Override
    protected boolean override(ServiceInstance instance) {
        server.put("/v1/agent/service/maintenance/" + id(instance) + "?enable=true", "");
        return true;
    }

    @Override
    protected void expireFormerEntry(int endpoint, ServiceInstance instance) {
        if (agent(endpoint).get("/v1/agent/services").has(id(instance))) {
            agent(endpoint).put("/v1/agent/check/fail/" + ServiceDefinition.leaseCheck(id(instance)), "");
        }
    }

    private ConsulAgent agent(int endpoint) {
        return endpoint == 0 ? server : client;
    }

    private static String id(ServiceInstance instance) {
        return ServiceDefinition.id(instance.service(), instance.id());
    }
}
