package io.rollcall.consul;

import static com.github.tomakehurst.wiremock.client.WireMock.aResponse;
import static com.github.tomakehurst.wiremock.client.WireMock.anyUrl;
import static com.github.tomakehurst.wiremock.client.WireMock.get;
import static com.github.tomakehurst.wiremock.client.WireMock.put;
import static com.github.tomakehurst.wiremock.client.WireMock.putRequestedFor;
import static com.github.tomakehurst.wiremock.client.WireMock.urlPathMatching;
import static io.rollcall.consul.TestBackends.assertKind;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.RegistryException.Kind;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests how the agent's current registration determines what the backend writes. */
class AgentRegistrationTest {
    private static final ServiceInstance ORDERS = ServiceInstance.named("orders")
            .id("o-1")
            .host("10.0.0.1")
            .port(80)
            .generation(5)
            .build();

    @RegisterExtension
    static final FakeAgent AGENT = new FakeAgent();

    private final ConsulRegistry backend = AGENT.connect("");

    @AfterEach
    void disconnect() {
        backend.close();
    }

    private static void stubRegistration(long generation, String leaseStatus) {
        AGENT.stubAll(aResponse().withBody("{}"));
        AGENT.server()
                .stubFor(get(urlPathMatching("/v1/agent/health/service/id/.*"))
                        .willReturn(aResponse()
                                .withStatus(leaseStatus.equals("critical") ? 503 : 200)
                                .withBody("""
                {"Service":{"Meta":{"rollcall-status":"UP","rollcall-generation":"%d"}},
                 "Checks":[{"CheckID":"rollcall-lease:orders:o-1","Status":"%s"}]}""".formatted(generation, leaseStatus))));
    }

    @Test
    void doesNotOverwriteNewerGeneration() {
        stubRegistration(6, "passing");

        assertKind(Kind.CONFLICT, () -> backend.register(ORDERS));
        assertKind(Kind.CONFLICT, () -> backend.renew(ORDERS));
        assertKind(Kind.CONFLICT, () -> backend.deregister(ORDERS));

        AGENT.server().verify(0, putRequestedFor(anyUrl()));
    }

    @Test
    void expiredNewerGenerationIsReplaced() {
        stubRegistration(6, "critical");

        backend.register(ORDERS);

        AGENT.server().verify(1, putRequestedFor(urlPathMatching("/v1/agent/service/register")));
    }

    @Test
    void olderGenerationIsReplaced() {
        stubRegistration(4, "passing");

        assertKind(Kind.NOT_FOUND, () -> backend.renew(ORDERS));
        backend.register(ORDERS);

        AGENT.server().verify(1, putRequestedFor(urlPathMatching("/v1/agent/service/register")));
    }

    @Test
    void unknownInstanceIsNotFound() {
        AGENT.stubAll(aResponse().withBody("{}"));
        AGENT.server()
                .stubFor(get(urlPathMatching("/v1/agent/health/service/id/.*"))
                        .willReturn(aResponse().withStatus(404)));

        assertKind(Kind.NOT_FOUND, () -> backend.renew(ORDERS));

        AGENT.server().verify(0, putRequestedFor(anyUrl()));
    }

    @Test
    void assumesRegisteredIfCatalogIsUnavailable() {
        AGENT.stubAll(FakeAgent.list(7, "[]"));
        assertThat(backend.isRegistered(ORDERS)).isFalse();

        AGENT.stubAll(aResponse().withStatus(500).withBody("No cluster leader"));
        assertThat(backend.isRegistered(ORDERS)).isTrue();

        AGENT.stubAll(FakeAgent.list(7, "<html>"));
        assertThat(backend.isRegistered(ORDERS)).isTrue();
    }

    /** The check remains if the agent has stored the status UP, and the next request has failed. */
    @Test
    void renewalRemovesLeftoverStatusCheckUnlessWeightIsZero() {
        AGENT.stubAll(aResponse().withBody("{}"));
        AGENT.server()
                .stubFor(get(urlPathMatching("/v1/agent/health/service/id/.*"))
                        .willReturn(aResponse().withStatus(503).withBody("""
                {"Service":{"Meta":{"rollcall-status":"UP","rollcall-generation":"5"}},
                 "Checks":[{"CheckID":"rollcall-lease:orders:o-1","Status":"passing"},
                           {"CheckID":"rollcall-status:orders:o-1","Status":"critical"}]}""")));
        String removalPath = "/v1/agent/check/deregister/rollcall-status:orders:o-1";

        backend.renew(ORDERS.toBuilder().weight(0).build());
        AGENT.server().verify(0, putRequestedFor(urlPathMatching(removalPath)));

        backend.renew(ORDERS);
        AGENT.server().verify(1, putRequestedFor(urlPathMatching(removalPath)));
    }

    @Test
    void deregistrationSucceedsIfInstanceIsAlreadyGone() {
        stubRegistration(5, "passing");
        AGENT.server()
                .stubFor(put(urlPathMatching("/v1/agent/service/deregister/.*"))
                        .willReturn(aResponse().withStatus(404)));

        backend.deregister(ORDERS);

        AGENT.server().verify(1, putRequestedFor(urlPathMatching("/v1/agent/service/deregister/.*")));
    }
}
