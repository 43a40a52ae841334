package io.rollcall.spring.cloud.loadbalancer.clients;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.event.CallAttemptEvent;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.model.ServiceInstance;
import io.rollcall.testing.HttpInstance;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

/** Sends requests in lanes through all Spring clients while lanes are added and removed. */
@ExtendWith(BalancedApps.Resolver.class)
class LanesTest {
    private static final String SERVICE = "users-in-lanes";
    private static final String COMMON = "common";
    private static final String HEADER = "x-lane";
    private static final int LANES = 20;
    /** Calls per client. {@code -Drollcall.lanes.calls=3000} makes more than 100,000 calls in total. */
    private static final int CALLS = Integer.getInteger("rollcall.lanes.calls", 200);

    private final BalancedApps apps;
    private final List<HttpInstance> instances = new ArrayList<>();

    LanesTest(BalancedApps apps) {
        this.apps = apps;
    }

    @AfterEach
    void stop() {
        instances.forEach(HttpInstance::close);
        apps.registry().instances(SERVICE).forEach(i -> apps.registry().deregister(SERVICE, i.id()));
    }

    private void register(int number) {
        ServiceInstance instance = instances.get(number).instance().build();
        RegistrationRequest.Builder request = RegistrationRequest.of(SERVICE, instance.host(), instance.port())
                .id(instance.id());
        apps.registry().register((number == 0 ? request : request.metadata("lane", instance.id())).build());
    }

    @Test
    void requestsStayInTheirLane() throws Exception {
        instances.add(HttpInstance.start(SERVICE, COMMON));
        IntStream.rangeClosed(1, LANES).forEach(i -> instances.add(HttpInstance.start(SERVICE, "pr-" + i)));
        IntStream.rangeClosed(0, LANES).forEach(this::register);
        for (ClientKind kind : ClientKind.values()) {
            apps.rollcall(kind).service(SERVICE).awaitInstances(LANES + 1, AWAIT_TIMEOUT);
        }

        for (int i = 0; i < CALLS; i++) {
            int changingLane = LANES / 2 + 1 + i / 10 % (LANES / 2); // The first half of the lanes never changes.
            if (i % 20 == 0) {
                apps.registry().deregister(SERVICE, "pr-" + changingLane);
            } else if (i % 20 == 10) {
                register(changingLane - 1);
            }
            for (ClientKind kind : ClientKind.values()) {
                String stableLane = "pr-" + (1 + i % (LANES / 2));
                assertThat(apps.client(kind).get(SERVICE, HEADER, stableLane).body())
                        .as(() -> kind + " after " + findFailedAttempts(kind))
                        .isEqualTo(stableLane);
                assertThat(apps.client(kind).get(SERVICE).body()).isEqualTo(COMMON);
                assertThat(apps.client(kind)
                                .get(SERVICE, HEADER, "pr-" + changingLane)
                                .body())
                        .isIn("pr-" + changingLane, COMMON);
            }
        }
    }

    private List<CallAttemptEvent> findFailedAttempts(ClientKind kind) {
        return apps.attempts(kind, SERVICE).stream()
                .filter(attempt -> !attempt.outcome().isSuccess())
                .toList();
    }

    @Test
    void fallsBackToSharedInstancesIfLaneDies() throws Exception {
        instances.add(HttpInstance.start(SERVICE, COMMON));
        instances.add(HttpInstance.start(SERVICE, "pr-1"));
        register(0);
        register(1);
        for (ClientKind kind : ClientKind.values()) {
            apps.rollcall(kind).service(SERVICE).awaitInstances(2, AWAIT_TIMEOUT);
            await().until(() ->
                    apps.client(kind).get(SERVICE, HEADER, "pr-1").body().equals("pr-1"));
        }

        instances.get(1).close();

        for (ClientKind kind : ClientKind.values()) {
            for (int i = 0; i < 20; i++) {
                assertThat(apps.client(kind).get(SERVICE, HEADER, "pr-1").body())
                        .isEqualTo(COMMON);
            }
        }
    }

    @Test
    void propagatesLaneThroughCallChain() throws Exception {
        try (ConfigurableApplicationContext commonApp = startChainApp(COMMON);
                ConfigurableApplicationContext laneApp = startChainApp("pr-1")) {
            for (int i = 1; i <= Chain.LENGTH; i++) {
                register(Chain.SERVICE + i, commonApp);
            }
            register(Chain.SERVICE + 2, laneApp);
            register(Chain.SERVICE + 5, laneApp);
            for (ClientKind kind : ClientKind.values()) {
                assertThat(callChain(kind, Map.of(HEADER, "pr-1"))).isEqualTo("common pr-1 common common pr-1");
                assertThat(callChain(kind, Map.of())).isEqualTo("common common common common common");
            }
        }
    }

    private String callChain(ClientKind kind, Map<String, String> headers) throws Exception {
        return apps.client(kind)
                .send("GET", Chain.SERVICE + 1, "/chain/1", headers, null)
                .body();
    }

    private ConfigurableApplicationContext startChainApp(String name) {
        return new SpringApplicationBuilder(ClientsApplication.class, Chain.class)
                .web(WebApplicationType.SERVLET)
                .properties(
                        "spring.application.name=" + name,
                        "rollcall.registry=" + apps.registry().uri(),
                        "rollcall.registration.enabled=false",
                        "rollcall.lanes.header=" + HEADER,
                        "server.address=127.0.0.1",
                        "server.port=0")
                .run();
    }

    private void register(String service, ConfigurableApplicationContext app) {
        int port = app.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
        String name = app.getEnvironment().getRequiredProperty("spring.application.name");
        RegistrationRequest.Builder request = RegistrationRequest.of(service, "127.0.0.1", port);
        apps.registry().register((name.equals(COMMON) ? request : request.metadata("lane", name)).build());
    }

    /**
     * A service in the call chain. Responds with its own identity and the response of the next service, which it calls
     * with a different client.
     */
    @RestController
    static class Chain {
        private static final String SERVICE = "users-in-chain-";
        private static final int LENGTH = 5;

        private final ConfigurableApplicationContext app;
        private final String name;

        Chain(ConfigurableApplicationContext app, @Value("${spring.application.name}") String name) {
            this.app = app;
            this.name = name;
        }

        @GetMapping("/chain/{number}")
        String serve(@PathVariable int number) throws Exception {
            int next = number + 1;
            return number == LENGTH
                    ? name
                    : name + " "
                            + ClientsApplication.client(ClientKind.values()[number], app)
                                    .send("GET", SERVICE + next, "/chain/" + next, Map.of(), null)
                                    .body();
        }
    }
}
