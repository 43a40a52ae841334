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
final class PlayedServer implements AutoCloseable {
    private final WireMockServer server =
            new WireMockServer(WireMockConfiguration.options().dynamicPort().gzipDisabled(true));

    static PlayedServer start() {
        PlayedServer played = new PlayedServer();
        played.server.start();
        return played;
    }

    /**
     * Returns a proxy for {@code registry} that lacks the API under {@code /nacos/VERSION}, which is {@code v1} or
     * {@code v3}.
     */
    static PlayedServer without(String version, MockRegistry registry) {
        PlayedServer played = start();
        played.server.stubFor(
                any(anyUrl()).willReturn(aResponse().proxiedFrom(registry.uri().toString())));
        played.answer("/nacos/" + version + "/.*", aResponse().withStatus(404));
        return played;
    }

    /** Sets the response for requests that match {@code path}. The latest stub takes precedence. */
    void answer(String path, ResponseDefinitionBuilder answer) {
        server.stubFor(any(urlPathMatching(path)).willReturn(answer));
    }

    /** Sets the instances for every list response. */
    void list(String instances) {
        answer("/nacos/v3/client/ns/instance/list", ok("{\"code\":0,\"data\":[" + instances + "]}"));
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
