package io.rollcall.internal.registry.http;

import static com.github.tomakehurst.wiremock.client.WireMock.any;
import static com.github.tomakehurst.wiremock.client.WireMock.anyUrl;
import static com.github.tomakehurst.wiremock.client.WireMock.get;
import static com.github.tomakehurst.wiremock.client.WireMock.urlPathEqualTo;

import com.github.tomakehurst.wiremock.WireMockServer;
import com.github.tomakehurst.wiremock.core.WireMockConfiguration;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.test.RegistryBackendContract;
import java.net.URI;
import org.junit.jupiter.api.AfterAll;

/** Runs the backend contract against fixed responses, so that the result does not depend on the mock registry. */
class WireMockContractTest extends RegistryBackendContract {
    private static final WireMockServer SERVER =
            new WireMockServer(WireMockConfiguration.options().dynamicPort());

    @Override
    protected RegistryBackend connect(BackendContext context) {
        SERVER.start();
        SERVER.resetAll();
        RegistryStubs.stubEmptyRegistry(SERVER);
        return new HttpRegistryProvider().create(URI.create(SERVER.baseUrl()), context);
    }

    @Override
    protected boolean isStub() {
        return true;
    }

    @Override
    protected void startOutage() {
        SERVER.stubFor(any(anyUrl()).atPriority(0).willReturn(RegistryStubs.problem(503)));
    }

    @Override
    protected void addInvalidEntry(String service) {
        String list = RegistryStubs.body(service, 2, orders()).replace("[", "[{\"port\":0},");
        SERVER.stubFor(get(urlPathEqualTo("/services/" + service + "/instances"))
                .atPriority(0)
                .willReturn(RegistryStubs.json(200, list)));
    }

    @Override
    protected void stubLifecycle(ServiceInstance instance) {
        SERVER.resetScenarios();
        RegistryStubs.stubLifecycle(SERVER, instance);
    }

    @Override
    protected void registerNewerGeneration(ServiceInstance instance) {
        ServiceInstance newerInstance =
                instance.toBuilder().generation(instance.generation() + 1).build();
        SERVER.stubFor(any(anyUrl()).atPriority(2).willReturn(RegistryStubs.problem(409)));
        SERVER.stubFor(get(urlPathEqualTo("/services/orders/instances"))
                .atPriority(1)
                .willReturn(RegistryStubs.list("orders", 1, newerInstance)));
    }

    @AfterAll
    static void stop() {
        SERVER.stop();
    }
}
