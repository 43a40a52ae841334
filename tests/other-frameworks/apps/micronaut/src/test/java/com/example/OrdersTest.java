package com.example;

import static com.github.tomakehurst.wiremock.client.WireMock.aResponse;
import static com.github.tomakehurst.wiremock.client.WireMock.havingExactly;
import static com.github.tomakehurst.wiremock.client.WireMock.okJson;
import static com.github.tomakehurst.wiremock.client.WireMock.serviceUnavailable;
import static com.github.tomakehurst.wiremock.core.WireMockConfiguration.options;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.github.tomakehurst.wiremock.WireMockServer;
import com.github.tomakehurst.wiremock.client.ResponseDefinitionBuilder;
import com.github.tomakehurst.wiremock.client.WireMock;
import com.github.tomakehurst.wiremock.http.Fault;
import io.micronaut.http.HttpRequest;
import io.micronaut.http.client.HttpClient;
import io.micronaut.http.client.annotation.Client;
import io.micronaut.http.client.exceptions.HttpClientResponseException;
import io.micronaut.test.extensions.junit5.annotation.MicronautTest;
import io.micronaut.test.support.TestPropertyProvider;
import io.rollcall.mock.MockRegistry;
import jakarta.inject.Inject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@MicronautTest
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OrdersTest implements TestPropertyProvider {
    private static final String TOKEN = "Bearer test";

    /** Starts before the application. It stays open, so that the application can deregister after the last test. */
    private final MockRegistry registry = MockRegistry.start();

    private final List<WireMockServer> stubs = new ArrayList<>();

    @Inject
    @Client("/")
    HttpClient application;

    @Override
    public Map<String, String> getProperties() {
        return Map.of("rollcall.registry", registry.uri().toString());
    }

    @AfterEach
    void removeStubs() {
        registry.reset(instance -> instance.serviceName().equals("order-service"));
        stubs.forEach(WireMockServer::stop);
        stubs.clear();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/orders", "/orders/reactive"})
    void avoidsInstanceThatReturns503(String path) {
        checkCallsBeside(serviceUnavailable(), path);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/orders", "/orders/reactive"})
    void avoidsInstanceThatDropsConnections(String path) {
        checkCallsBeside(aResponse().withFault(Fault.EMPTY_RESPONSE), path);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/orders", "/orders/reactive"})
    void doesNotRetryResponseWithUnexpectedJson(String path) {
        addUserService(okJson("{\"name\":{\"first\":\"Ada\"}}"));
        addUserService(okJson("{\"name\":{\"first\":\"Ada\"}}"));

        assertThrows(HttpClientResponseException.class, () -> read(path));

        assertEquals(1, stubs.stream().mapToInt(stub -> stub.getAllServeEvents().size()).sum());
    }

    private void checkCallsBeside(ResponseDefinitionBuilder failure, String path) {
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
        stub.stubFor(WireMock.get("/users/42").withHeader("Authorization", havingExactly(TOKEN)).willReturn(response));
        registry.add("user-service", "http://127.0.0.1:" + stub.port());
        return stub;
    }

    private String read(String path) {
        return application.toBlocking().retrieve(HttpRequest.GET(path).header("Authorization", TOKEN));
    }
}
