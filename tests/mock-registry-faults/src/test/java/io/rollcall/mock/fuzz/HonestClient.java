package io.rollcall.mock.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.internal.http.Api;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.stream.Stream;

/** A well-behaved client that the registry must keep serving. No other client uses its service name. */
final class HonestClient {
    private static final String SERVICE = "honest";
    private static final String ID = "honest-1";
    private static final int MAX_ATTEMPTS = 20;

    private final MockRegistry registry;
    private final Api api;

    HonestClient(MockRegistry registry) {
        this.registry = registry;
        this.api = Api.of(registry);
    }

    void register() {
        Api.Response response = api.register("{'serviceName':'" + SERVICE + "','instanceId':'" + ID
                + "','ip':'10.1.1.1','port':8080,'generation':7,'metadata':{'version':'1.10'}}");
        assertThat(response.status()).isEqualTo(201);
    }

    void renew() {
        int status = heartbeat();
        // A busy machine may stall for longer than this registry's timeout for request bodies.
        for (int attempt = 1; status == 408 && attempt < MAX_ATTEMPTS; attempt++) {
            status = heartbeat();
        }
        assertThat(status).isEqualTo(204);
    }

    private int heartbeat() {
        try {
            return sendHeartbeat();
        } catch (UncheckedIOException failure) {
            if (!isClientSideFailure(failure)) {
                throw failure;
            }
            return sendHeartbeat();
        }
    }

    private int sendHeartbeat() {
        return api.heartbeat(SERVICE, ID, "{'status':'UP','generation':7}").status();
    }

    /**
     * Returns whether the JDK's client lost the response. On a busy machine, that client may mistake a response for
     * data on an idle connection and close the connection (JDK-8338569, JDK-8357639). The client retries a GET, but not
     * a PUT. If the registry closes a connection, the error message is different.
     */
    private static boolean isClientSideFailure(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(cause -> "connection closed locally".equals(cause.getMessage()));
    }

    void assertListed() {
        Api.Response response = api.get("/services/" + SERVICE + "/instances");
        assertThat(response.json().path("instances").size()).isEqualTo(1);
        assertThat(response.body())
                .contains("\"instanceId\":\"" + ID + "\"", "\"version\":\"1.10\"", "\"status\":\"UP\"");
    }

    /** Asserts that every instance list is readable, regardless of what was registered. */
    void assertListsReadable() {
        assertThat(api.get("/services").status()).isEqualTo(200);
        registry.services()
                .forEach(service -> assertThat(api.get("/services/" + service.name() + "/instances")
                                .json()
                                .path("instances")
                                .size())
                        .isEqualTo(registry.instances(service.name()).size()));
        for (String list : new String[] {"/eureka/apps", "/v1/agent/services", "/nacos/v1/ns/service/list"}) {
            assertThat(Api.status(registry, list)).as(list).isEqualTo(200);
        }
    }
}
