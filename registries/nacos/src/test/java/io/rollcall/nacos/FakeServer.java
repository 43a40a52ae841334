package io.rollcall.nacos;

import static com.github.tomakehurst.wiremock.client.WireMock.aResponse;
import static com.github.tomakehurst.wiremock.client.WireMock.any;
import static com.github.tomakehurst.wiremock.client.WireMock.anyRequestedFor;
import static com.github.tomakehurst.wiremock.client.WireMock.anyUrl;
import static com.github.tomakehurst.wiremock.client.WireMock.urlMatching;
import static com.github.tomakehurst.wiremock.client.WireMock.urlPathMatching;

import com.github.tomakehurst.wiremock.WireMockServer;
import com.github.tomakehurst.wiremock.client.ResponseDefinitionBuilder;
import com.github.tomakehurst.wiremock.core.WireMockConfiguration;
import io.rollcall.mock.MockRegistry;
import io.rollcall.registry.BackendContext;
import java.net.URI;

/** A stub Nacos server that sends scripted responses or lacks one API version. */
final class FakeServer implements AutoCloseable {
    private final WireMockServer server =
            new WireMockServer(WireMockConfiguration.options().dynamicPort().gzipDisabled(true));

    static FakeServer start() {
        FakeServer fakeServer = new FakeServer();
        fakeServer.server.start();
        return fakeServer;
    }

    /** Returns a proxy for {@code registry} that lacks the V1 API, except for the list of services. */
    static FakeServer withoutV1Instances(MockRegistry registry) {
        FakeServer fakeServer = start();
        fakeServer.server.stubFor(
                any(anyUrl()).willReturn(aResponse().proxiedFrom(registry.uri().toString())));
        fakeServer.stub("/nacos/v1/ns/instance.*", aResponse().withStatus(404));
        return fakeServer;
    }

    /** Sets the response for requests that match {@code path}. The latest stub takes precedence. */
    void stub(String path, ResponseDefinitionBuilder response) {
        server.stubFor(any(urlPathMatching(path)).willReturn(response));
    }

    /** Sets the instances for every list response. */
    void stubList(String instances) {
        stub("/nacos/v3/client/ns/instance/list", ok("{\"code\":0,\"data\":[" + instances + "]}"));
    }

    static ResponseDefinitionBuilder ok(String body) {
        return aResponse().withBody(body);
    }

    WireMockServer server() {
        return server;
    }

    /** Returns the number of requests whose path and query match {@code url}. */
    int requests(String url) {
        return server.findAll(anyRequestedFor(urlMatching(url))).size();
    }

    URI uri(String query) {
        return URI.create("nacos://127.0.0.1:" + server.port() + query);
    }

    NacosRegistry connect(BackendContext context) {
        return new NacosRegistry(NacosUrl.of(uri("?poll=1s")), context);
    }

    @Override
    public void close() {
        server.stop();
    }
}
