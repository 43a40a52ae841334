package io.rollcall;

import static io.rollcall.loadbalancer.route.Subset.metadata;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.rollcall.event.RegistrationStateChangedEvent;
import io.rollcall.event.RollcallListener;
import io.rollcall.metrics.RollcallMetrics;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.mock.net.TcpProxy;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration;
import io.rollcall.registration.Registration.State;
import io.rollcall.registry.Capability;
import io.rollcall.registry.RegistryException;
import io.rollcall.testing.HttpInstance;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Uses two registries over real sockets. If one registry fails, clients of the other must be unaffected. */
class SeveralRegistriesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final MockRegistry old =
            MockRegistry.builder().refreshCallers(false).start();
    private final MockRegistry fresh =
            MockRegistry.builder().refreshCallers(false).start();
    private final TcpProxy wayToOld = TcpProxy.to(old.uri());
    private final HttpInstance instance = HttpInstance.start("user-service", "u-1");

    @AfterEach
    void stop() {
        instance.close();
        wayToOld.close();
        old.close();
        fresh.close();
    }

    private RollcallBuilder both() {
        return Rollcall.builder()
                .registry(wayToOld.uri().toString())
                .alsoRegisterIn(fresh.uri().toString())
                .alsoDiscoverFrom(fresh.uri().toString())
                .registryTimeout(TIMEOUT)
                .drainDelay(Duration.ofMillis(100));
    }

    @Test
    void registersInBothRegistriesAndDeduplicates() {
        List<State> states = new CopyOnWriteArrayList<>();
        try (Rollcall rollcall = both().listener(new RollcallListener() {
                    @Override
                    public void onRegistrationStateChanged(RegistrationStateChangedEvent event) {
                        states.add(event.after());
                    }
                })
                .build()) {
            Registration registration = rollcall.register(instance.instance().build());
            registration.awaitUp(TIMEOUT);
            await().atMost(TIMEOUT)
                    .until(() -> old.instances("user-service").size() == 1
                            && fresh.instances("user-service").size() == 1);
            assertThat(rollcall.service("user-service")
                            .awaitInstances(1, TIMEOUT)
                            .instances())
                    .hasSize(1);
            assertThat(rollcall.services()).containsExactly("user-service");
            assertThat(rollcall.registrations()).containsExactly(registration);

            registration.setStatus(InstanceStatus.DOWN);
            await().atMost(TIMEOUT)
                    .until(() -> List.of(old, fresh).stream()
                            .allMatch(registry -> registry.instances("user-service")
                                    .get(0)
                                    .status()
                                    .name()
                                    .equals("DOWN")));

            registration.close();
            assertThat(registration.state()).isEqualTo(State.CLOSED);
            assertThat(old.instances()).isEmpty();
            assertThat(fresh.instances()).isEmpty();
            await().atMost(TIMEOUT)
                    .untilAsserted(
                            () -> assertThat(states).containsExactly(State.REGISTERED, State.DRAINING, State.CLOSED));
        }
    }

    /** docs/guides/routing.md shows this code. */
    @Test
    void usesOtherRegistryWhenRegionIsLost() throws IOException {
        try (HttpInstance far = HttpInstance.start("user-service", "u-2");
                Rollcall rollcall = Rollcall.builder()
                        .registry(wayToOld.uri().toString())
                        .alsoDiscoverFrom(fresh.uri().toString())
                        .defaultPolicy(
                                policy -> policy.prefer(metadata("region").is("eu")))
                        .build()) {
            registerIn(old, instance, "eu");
            registerIn(fresh, far, "us");
            rollcall.service("user-service").awaitInstances(2, TIMEOUT);
            assertThat(answers(rollcall)).containsOnly("u-1");

            wayToOld.cut();
            instance.close();

            assertThat(answers(rollcall)).containsOnly("u-2");
        }
    }

    private static void registerIn(MockRegistry registry, HttpInstance instance, String region) {
        ServiceInstance own = instance.instance().build();
        registry.register(RegistrationRequest.of(own.service(), own.host(), own.port())
                .id(own.id())
                .metadata("region", region)
                .build());
    }

    private static List<String> answers(Rollcall rollcall) throws IOException {
        List<String> answers = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            Request request = new Request.Builder().url("http://user-service/").build();
            try (Response response = rollcall.httpClient().newCall(request).execute()) {
                assertThat(response.code()).isEqualTo(200);
                answers.add(response.body().string());
            }
        }
        return answers;
    }

    @Test
    void registryThatHangsDelaysNeitherRegisteringNorCalling() {
        wayToOld.stall();
        try (Rollcall rollcall = both().registryTimeout(Duration.ofSeconds(1)).build()) {
            Registration registration = rollcall.register(instance.instance().build());
            registration.awaitUp(TIMEOUT);

            assertThat(rollcall.service("user-service")
                            .awaitInstances(1, TIMEOUT)
                            .instances())
                    .hasSize(1);
            assertThat(registration.state()).isEqualTo(State.REGISTERED);
            await().atMost(TIMEOUT)
                    .ignoreExceptionsInstanceOf(RegistryException.class)
                    .until(() -> rollcall.services().equals(List.of("user-service")));

            wayToOld.heal();
            await().atMost(TIMEOUT).until(() -> old.instances("user-service").size() == 1);
        }
    }

    @Test
    void reportsWhichRegistriesItReads() {
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        String secret = fresh.uri().toString().replace("//", "//ann:s3cret@");
        try (Rollcall rollcall = Rollcall.builder()
                .registry(secret, "http://127.0.0.1:1")
                .alsoRegisterIn(old.uri().toString())
                .alsoDiscoverFrom("static:order-service=10.0.0.1:8080")
                .listener(RollcallMetrics.of(meters))
                .build()) {
            List<String> read = List.of(fresh.uri() + ",http://127.0.0.1:1", "static:order-service=10.0.0.1:8080");

            assertThat(rollcall.discoveryRegistries()).isEqualTo(read);
            assertThat(meters.get("rollcall.discovery.registry").gauges())
                    .extracting(gauge -> gauge.getId().getTag("url"))
                    .containsExactlyInAnyOrderElementsOf(read);
        }
    }

    @Test
    void combinesStaticListWithRegistryForRegistrations() {
        try (Rollcall rollcall = Rollcall.builder()
                .registry("static:order-service=10.0.0.1:8080")
                .alsoRegisterIn(fresh.uri().toString())
                .build()) {
            assertThat(rollcall.capabilities()).contains(Capability.REGISTRATION);
            rollcall.register(instance.instance().build()).awaitUp(TIMEOUT);
            assertThat(fresh.instances("user-service")).hasSize(1);
            assertThat(rollcall.services()).containsExactly("order-service");
        }
        assertThatThrownBy(() -> both().alsoRegisterIn("static:a=b:1").build())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("alsoRegisterIn: [static:a=b:1] (expected: ");
    }
}
