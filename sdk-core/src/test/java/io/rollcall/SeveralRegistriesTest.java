package io.rollcall;

import static io.rollcall.loadbalancer.route.Subset.metadata;
import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.rollcall.event.RegistrationStateChangedEvent;
import io.rollcall.event.RollcallListener;
import io.rollcall.internal.lease.DrainReason;
import io.rollcall.internal.lease.ManagedRegistration;
import io.rollcall.metrics.RollcallMetrics;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.mock.net.TcpProxy;
import io.rollcall.mock.request.Operation;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration;
import io.rollcall.registration.Registration.State;
import io.rollcall.registry.Capability;
import io.rollcall.registry.RegistryException;
import io.rollcall.testing.HttpInstance;
import io.rollcall.testing.LongTimeouts;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Uses two registries over real sockets. If one registry fails, clients of the other must be unaffected. */
class SeveralRegistriesTest {

    private final MockRegistry oldRegistry =
            MockRegistry.builder().refreshCallers(false).start();
    private final MockRegistry newRegistry =
            MockRegistry.builder().refreshCallers(false).start();
    private final TcpProxy oldRegistryProxy = TcpProxy.to(oldRegistry.uri());
    private final HttpInstance instance = HttpInstance.start("user-service", "u-1");

    @AfterEach
    void stop() {
        instance.close();
        oldRegistryProxy.close();
        oldRegistry.close();
        newRegistry.close();
    }

    private RollcallBuilder builderForBothRegistries() {
        return LongTimeouts.builder(oldRegistryProxy.uri())
                .alsoRegisterIn(newRegistry.uri().toString())
                .alsoDiscoverFrom(newRegistry.uri().toString())
                .drainDelay(Duration.ofMillis(100));
    }

    @Test
    void registersInBothRegistriesAndDeduplicates() {
        List<State> states = new CopyOnWriteArrayList<>();
        try (Rollcall rollcall = builderForBothRegistries()
                .listener(new RollcallListener() {
                    @Override
                    public void onRegistrationStateChanged(RegistrationStateChangedEvent event) {
                        states.add(event.after());
                    }
                })
                .build()) {
            Registration registration = rollcall.register(instance.instance().build());
            registration.awaitUp(AWAIT_TIMEOUT);
            await().until(() -> oldRegistry.instances("user-service").size() == 1
                    && newRegistry.instances("user-service").size() == 1);
            assertThat(rollcall.service("user-service")
                            .awaitInstances(1, AWAIT_TIMEOUT)
                            .instances())
                    .hasSize(1);
            assertThat(rollcall.services()).containsExactly("user-service");
            assertThat(rollcall.registrations()).containsExactly(registration);

            registration.setStatus(InstanceStatus.DOWN);
            await().until(() -> List.of(oldRegistry, newRegistry).stream()
                    .allMatch(registry -> registry.instances("user-service")
                            .get(0)
                            .status()
                            .name()
                            .equals("DOWN")));

            registration.close();
            assertThat(registration.state()).isEqualTo(State.CLOSED);
            assertThat(oldRegistry.instances()).isEmpty();
            assertThat(newRegistry.instances()).isEmpty();
            await().untilAsserted(
                            () -> assertThat(states).containsExactly(State.REGISTERED, State.DRAINING, State.CLOSED));
        }
    }

    /** docs/guides/routing.md shows this code. */
    @Test
    void usesOtherRegistryWhenRegionIsLost() throws IOException {
        try (HttpInstance remoteInstance = HttpInstance.start("user-service", "u-2");
                Rollcall rollcall = LongTimeouts.builder(oldRegistryProxy.uri())
                        .alsoDiscoverFrom(newRegistry.uri().toString())
                        .defaultPolicy(
                                policy -> policy.prefer(metadata("region").is("eu")))
                        .build()) {
            registerIn(oldRegistry, instance, "eu");
            registerIn(newRegistry, remoteInstance, "us");
            rollcall.service("user-service").awaitInstances(2, AWAIT_TIMEOUT);
            assertThat(collectResponses(rollcall)).containsOnly("u-1");

            oldRegistryProxy.cut();
            instance.close();

            assertThat(collectResponses(rollcall)).containsOnly("u-2");
        }
    }

    private static void registerIn(MockRegistry registry, HttpInstance instance, String region) {
        ServiceInstance entry = instance.instance().build();
        registry.register(RegistrationRequest.of(entry.service(), entry.host(), entry.port())
                .id(entry.id())
                .metadata("region", region)
                .build());
    }

    private static List<String> collectResponses(Rollcall rollcall) throws IOException {
        List<String> responses = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            Request request = new Request.Builder().url("http://user-service/").build();
            try (Response response = rollcall.httpClient().newCall(request).execute()) {
                assertThat(response.code()).isEqualTo(200);
                responses.add(response.body().string());
            }
        }
        return responses;
    }

    @Test
    void registryThatHangsDelaysNeitherRegisteringNorCalling() {
        oldRegistryProxy.stall();
        try (Rollcall rollcall = builderForBothRegistries()
                .registryTimeout(Duration.ofSeconds(1))
                .build()) {
            Registration registration = rollcall.register(instance.instance().build());
            registration.awaitUp(AWAIT_TIMEOUT);

            assertThat(rollcall.service("user-service")
                            .awaitInstances(1, AWAIT_TIMEOUT)
                            .instances())
                    .hasSize(1);
            assertThat(registration.state()).isEqualTo(State.REGISTERED);
            await().ignoreExceptionsInstanceOf(RegistryException.class)
                    .until(() -> rollcall.services().equals(List.of("user-service")));

            oldRegistryProxy.heal();
            await().until(() -> oldRegistry.instances("user-service").size() == 1);
        }
    }

    /**
     * The primary registry is the old registry or a static list. Each role says how the process uses the new registry.
     */
    @ParameterizedTest
    @CsvSource({
        "written, old, false",
        "written, new, true",
        "read, old, true",
        "read, new, true",
        "read without credentials, old, true",
        "fallback, old, true",
        "beside a static list, old, true",
        "beside a static list, new, true"
    })
    void onlyRegistriesThatProcessReadsDecideState(String role, String rejectingRegistry, boolean isUp)
            throws IOException {
        MockRegistry acceptingRegistry = rejectingRegistry.equals("old") ? newRegistry : oldRegistry;
        (acceptingRegistry == newRegistry ? oldRegistry : newRegistry)
                .faults()
                .on(Operation.REGISTER)
                .respond(403)
                .untilCleared();
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        try (Rollcall rollcall = builderWithRole(role)
                .drainDelay(Duration.ZERO)
                .probes(0)
                .listener(RollcallMetrics.of(meters))
                .build()) {
            Registration registration = rollcall.register(instance.instance().build());
            if (isUp) {
                registration.awaitUp(AWAIT_TIMEOUT);
            } else {
                // The first heartbeat shows that the SDK has handled the accepted registration.
                await().until(() -> registration.lastError() != null && hasHeartbeat(acceptingRegistry));
            }

            assertThat(registration.state()).isEqualTo(isUp ? State.REGISTERED : State.REGISTERING);
            assertThat(registration.isUp()).isEqualTo(isUp);
            assertThat(registration.whenUp().toCompletableFuture().isDone()).isEqualTo(isUp);
            assertThat(meters.get("rollcall.registration.registered").gauge().value())
                    .isEqualTo(isUp ? 1 : 0);
            assertThat(fetchReadiness(rollcall)).isEqualTo(isUp ? 200 : 503);
        }
        assertThat(acceptingRegistry.instances()).isEmpty();
    }

    private RollcallBuilder builderWithRole(String role) {
        String oldUrl = oldRegistry.uri().toString();
        String newUrl = newRegistry.uri().toString();
        RollcallBuilder builder = LongTimeouts.builder().heartbeatInterval(Duration.ofMillis(100));
        return switch (role) {
            case "written" -> builder.registry(oldUrl).alsoRegisterIn(newUrl);
            case "read" -> builder.registry(oldUrl).alsoRegisterIn(newUrl).alsoDiscoverFrom(newUrl);
            case "read without credentials" ->
                builder.registry(oldUrl)
                        .alsoRegisterIn(newUrl.replace("//", "//ann:s3cret@"))
                        .alsoDiscoverFrom(newUrl);
            case "fallback" -> builder.registry(oldUrl).fallbackRegistry(newUrl);
            default ->
                builder.registry("static:order-service=10.0.0.1:8080")
                        .alsoRegisterIn(oldUrl)
                        .alsoRegisterIn(newUrl);
        };
    }

    private static boolean hasHeartbeat(MockRegistry registry) {
        return registry.requests().stream().anyMatch(entry -> entry.request().operation() == Operation.HEARTBEAT);
    }

    private static int fetchReadiness(Rollcall rollcall) throws IOException {
        Request request = new Request.Builder()
                .url("http://127.0.0.1:" + rollcall.probeAddress().getPort() + "/healthz/ready")
                .build();
        try (Response response = rollcall.httpClient().newCall(request).execute()) {
            return response.code();
        }
    }

    @Test
    void isLostIfSupersededInRegistryThatProcessReads() {
        try (Rollcall rollcall =
                        builderWithRole("written").drainDelay(Duration.ZERO).build();
                Rollcall successor = LongTimeouts.builder(oldRegistry.uri())
                        .drainDelay(Duration.ZERO)
                        .build()) {
            Registration registration = rollcall.register(instance.instance().build());
            registration.awaitUp(AWAIT_TIMEOUT);
            await().until(() -> hasHeartbeat(newRegistry));

            successor.register(instance.instance().build());

            await().until(() -> registration.state() == State.LOST);
            assertThat(registration.isUp()).isFalse();
            registration.close();
            assertThat(newRegistry.instances()).isEmpty();
        }
    }

    @Test
    void recordsDrainReasonAfterBeingSupersededInPrimaryRegistry() {
        try (Rollcall rollcall =
                        builderWithRole("written").drainDelay(Duration.ZERO).build();
                Rollcall successor = LongTimeouts.builder(oldRegistry.uri())
                        .drainDelay(Duration.ZERO)
                        .build()) {
            ManagedRegistration registration =
                    (ManagedRegistration) rollcall.register(instance.instance().build());
            registration.awaitUp(AWAIT_TIMEOUT);
            await().until(() -> hasHeartbeat(newRegistry));
            successor.register(instance.instance().build());
            await().until(() -> registration.state() == State.LOST);

            registration.update(DrainReason.READINESS, builder -> builder.status(InstanceStatus.DRAINING));

            assertThat(registration.drainReason()).isEqualTo(DrainReason.READINESS);
        }
    }

    @Test
    void reportsWhichRegistriesItReads() {
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        String urlWithPassword = newRegistry.uri().toString().replace("//", "//ann:s3cret@");
        try (Rollcall rollcall = Rollcall.builder()
                .registry(urlWithPassword, "http://127.0.0.1:1")
                .alsoRegisterIn(oldRegistry.uri().toString())
                .alsoDiscoverFrom("static:order-service=10.0.0.1:8080")
                .listener(RollcallMetrics.of(meters))
                .build()) {
            List<String> expectedUrls =
                    List.of(newRegistry.uri() + ",http://127.0.0.1:1", "static:order-service=10.0.0.1:8080");

            assertThat(rollcall.discoveryRegistries()).isEqualTo(expectedUrls);
            assertThat(meters.get("rollcall.discovery.registry").gauges())
                    .extracting(gauge -> gauge.getId().getTag("url"))
                    .containsExactlyInAnyOrderElementsOf(expectedUrls);
        }
    }

    @Test
    void combinesStaticListWithRegistryForRegistrations() {
        try (Rollcall rollcall = Rollcall.builder()
                .registry("static:order-service=10.0.0.1:8080")
                .alsoRegisterIn(newRegistry.uri().toString())
                .build()) {
            assertThat(rollcall.capabilities()).contains(Capability.REGISTRATION);
            rollcall.register(instance.instance().build()).awaitUp(AWAIT_TIMEOUT);
            assertThat(newRegistry.instances("user-service")).hasSize(1);
            assertThat(rollcall.services()).containsExactly("order-service");
        }
        assertThatThrownBy(() -> builderForBothRegistries()
                        .alsoRegisterIn("static:a=b:1")
                        .build())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("alsoRegisterIn: [static:a=b:1] (expected: ");
    }
}
