package io.rollcall.consul;

import static com.github.tomakehurst.wiremock.client.WireMock.aResponse;
import static com.github.tomakehurst.wiremock.client.WireMock.any;
import static com.github.tomakehurst.wiremock.client.WireMock.anyUrl;

import com.github.tomakehurst.wiremock.WireMockServer;
import com.github.tomakehurst.wiremock.core.WireMockConfiguration;
import com.github.tomakehurst.wiremock.extension.ResponseTransformerV2;
import com.github.tomakehurst.wiremock.http.HttpHeader;
import com.github.tomakehurst.wiremock.http.Response;
import com.github.tomakehurst.wiremock.stubbing.ServeEvent;
import io.rollcall.testing.process.ConsulAgent;
import java.net.URI;

/**
 * A proxy for a real agent that marks empty lists as filtered by ACLs. Consul does this since 1.11, but the test agent
 * is older.
 */
final class FilteringAgent implements AutoCloseable {
    private final WireMockServer proxy = new WireMockServer(
            WireMockConfiguration.options().dynamicPort().gzipDisabled(true).extensions(new AclHeaderTransformer()));

    static FilteringAgent inFrontOf(ConsulAgent agent) {
        FilteringAgent filteringAgent = new FilteringAgent();
        filteringAgent.proxy.start();
        // Otherwise, the lists would be compressed.
        filteringAgent.proxy.stubFor(any(anyUrl())
                .willReturn(aResponse()
                        .proxiedFrom("http://127.0.0.1:" + agent.port())
                        .withRemoveRequestHeader("Accept-Encoding")));
        return filteringAgent;
    }

    URI uri(String query) {
        return URI.create("consul://127.0.0.1:" + proxy.port() + "?" + query);
    }

    @Override
    public void close() {
        proxy.stop();
    }

    private static final class AclHeaderTransformer implements ResponseTransformerV2 {
        @Override
        public Response transform(Response response, ServeEvent event) {
            return response.getBodyAsString().strip().equals("[]")
                    ? Response.Builder.like(response)
                            .headers(response.getHeaders()
                                    .plus(new HttpHeader("X-Consul-Results-Filtered-By-ACLs", "true")))
                            .build()
                    : response;
        }

        @Override
        public String getName() {
            return "filtered-by-acls";
        }
    }
}
