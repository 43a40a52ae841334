package com.example;

import static com.github.tomakehurst.wiremock.client.WireMock.aResponse;
import static com.github.tomakehurst.wiremock.client.WireMock.get;
import static com.github.tomakehurst.wiremock.client.WireMock.havingExactly;
import static com.github.tomakehurst.wiremock.client.WireMock.okJson;
import static com.github.tomakehurst.wiremock.client.WireMock.serviceUnavailable;
import static com.github.tomakehurst.wiremock.core.WireMockConfiguration.options;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.github.tomakehurst.wiremock.WireMockServer;
import com.github.tomakehurst.wiremock.client.ResponseDefinitionBuilder;
import com.github.tomakehurst.wiremock.http.Fault;
import io.quarkus.test.common.WithTestResource;
import io.quarkus.test.common.http.TestHTTPResource;
import io.quarkus.test.junit.QuarkusTest;
import io.rollcall.mock.MockRegistry;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@QuarkusTest
@WithTestResource(RegistryResource.class)
class OrdersTest {
    private static final String TOKEN = "Bearer test";

    private final List<WireMockServer> stubs = new ArrayList<>();

    MockRegistry registry;

    @TestHTTPResource
    URI application;

    @AfterEach
    void removeStubs() {
        registry.reset(instance -> instance.serviceName().equals("order-service"));
        stubs.forEach(WireMockServer::stop);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/orders", "/orders/reactive"})
    void avoidsInstanceThatReturns503(String path) throws IOException {
        checkCallsBeside(serviceUnavailable(), path);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/orders", "/orders/reactive"})
    void avoidsInstanceThatDropsConnections(String path) throws IOException {
        checkCallsBeside(aResponse().withFault(Fault.EMPTY_RESPONSE), path);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/orders", "/orders/reactive"})
    void doesNotRetryResponseWithUnexpectedJson(String path) {
        addUserService(okJson("{\"name\":{\"first\":\"Ada\"}}"));
        addUserService(okJson("{\"name\":{\"first\":\"Ada\"}}"));

        assertThrows(IOException.class, () -> read(path));

        assertEquals(1, stubs.stream().mapToInt(stub -> stub.getAllServeEvents().size()).sum());
    }

    private void checkCallsBeside(ResponseDefinitionBuilder failure, String path) throws IOException {
        addUserService(okJson("{\"name\":\"Ada\"}"));
        WireMockServer brokenInstance = addUserService(failure);

        for (int i = 0; i < 50; i++) {
            assertEquals("Ada", read(path));
        }
        assertFalse(brokenInstance.getAllServeEvents().isEmpty());
    }

    private WireMockServer addUserService(ResponseDefinitionBuilder response) {
        WireMockServer stub = new WireMockServer(options().bindAddress("127.0.0.1").dynamicPort());
        stubs.add(stub);
        stub.start();
        stub.stubFor(get("/users/42").withHeader("Authorization", havingExactly(TOKEN)).willReturn(response));
        registry.add("user-service", "http://127.0.0.1:" + stub.port());
        return stub;
    }

    private String read(String path) throws IOException {
        URLConnection connection = application.resolve(path).toURL().openConnection();
        connection.setRequestProperty("Authorization", TOKEN);
        try (InputStream body = connection.getInputStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
