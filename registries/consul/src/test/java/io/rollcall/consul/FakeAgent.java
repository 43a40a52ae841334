package io.rollcall.consul;

import static com.github.tomakehurst.wiremock.client.WireMock.aResponse;
import static com.github.tomakehurst.wiremock.client.WireMock.any;
import static com.github.tomakehurst.wiremock.client.WireMock.anyUrl;
import static com.github.tomakehurst.wiremock.client.WireMock.get;
import static com.github.tomakehurst.wiremock.client.WireMock.urlPathEqualTo;

import com.github.tomakehurst.wiremock.WireMockServer;
import com.github.tomakehurst.wiremock.client.MappingBuilder;
import com.github.tomakehurst.wiremock.client.ResponseDefinitionBuilder;
import com.github.tomakehurst.wiremock.core.WireMockConfiguration;
import java.net.URI;
import java.time.Duration;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A stub agent with scripted responses. As a static extension, it runs during a test class and is reset for each test.
 */
final class FakeAgent implements BeforeAllCallback, BeforeEachCallback, AfterAllCallback {
    /** Disable gzip, because compression would buffer slow bodies. */
    private final WireMockServer server = new WireMockServer(
            WireMockConfiguration.options().dynamicPort().dynamicHttpsPort().gzipDisabled(true));

    WireMockServer server() {
        return server;
    }

    URI uri(String query) {
        return URI.create("consul://localhost:" + server.port() + query);
    }

    /** Returns a backend whose queries block for 3 seconds. */
    ConsulRegistry connect(String query) {
        return TestBackends.of(uri(query), new WatchConfig(10, Duration.ofSeconds(3), Duration.ofSeconds(1)));
    }

    /** Responds to every request with {@code response}. */
    void stubAll(ResponseDefinitionBuilder response) {
        server.stubFor(any(anyUrl()).willReturn(response));
    }

    static MappingBuilder listOf(String service) {
        return get(urlPathEqualTo("/v1/health/service/" + service));
    }

    static ResponseDefinitionBuilder list(long index, String json) {
        return aResponse().withHeader("x-consul-INDEX", Long.toString(index)).withBody(json);
    }

    static String entry(String service, int port) {
        return """
                {"Node":{"Node":"n","Address":"10.0.0.1"},"Service":{"ID":"%s-%d","Service":"%s","Port":%d},"Checks":[]}""".formatted(service, port, service, port);
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        server.start();
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        server.resetAll();
    }

    @Override
    public void afterAll(ExtensionContext context) {
        server.stop();
    }
}
