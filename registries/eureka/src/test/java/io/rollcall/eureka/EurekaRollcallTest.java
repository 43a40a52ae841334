package io.rollcall.eureka;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.DiscoveredService;
import io.rollcall.Rollcall;
import io.rollcall.loadbalancer.policy.ServicePolicies;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.mock.MockRegistry;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration;
import io.rollcall.testing.LongTimeouts;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests Rollcall's public API over Eureka's protocol. */
class EurekaRollcallTest {

    private final MockRegistry registry = MockRegistry.start();
    private final Rollcall rollcall = LongTimeouts.builder(
                    URI.create("eureka://127.0.0.1:" + registry.uri().getPort() + "?poll=1s&ttl=3s"))
            .drainDelay(Duration.ofMillis(200))
            .build();

    @AfterEach
    void close() {
        rollcall.close();
        registry.close();
    }

    /** Registers an application in the same way as Spring Cloud Netflix. */
    private void registerForeign(String application, String id, int port, String extraFields) throws IOException {
        String json = "{\"instance\":{\"instanceId\":\"" + id + "\",\"app\":\"" + application
                + "\",\"hostName\":\"10.0.0.1\",\"ipAddr\":\"10.0.0.1\",\"status\":\"UP\",\"vipAddress\":\""
                + application.toLowerCase(Locale.ROOT) + "\",\"port\":{\"$\":" + port
                + ",\"@enabled\":\"true\"},\"dataCenterInfo\":{\"@class\":\"com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo\",\"name\":\"MyOwn\"}"
                + extraFields + "}}";
        Request request = new Request.Builder()
                .url(registry.uri() + "/eureka/apps/" + application)
                .post(RequestBody.create(json, MediaType.get("application/json")))
                .build();
        new OkHttpClient().newCall(request).execute().close();
    }

    @Test
    void instancesOfEurekasOwnClientsAreFound() throws IOException {
        registerForeign("USERS", "host:users:80", 80, ",\"metadata\":{\"zone\":\"a\",\"management.port\":\"81\"}");
        registerForeign("USERS", "host:users:82", 82, "");

        rollcall.service("users").awaitInstances(2, AWAIT_TIMEOUT);

        assertThat(rollcall.service("users").instances())
                .filteredOn(instance -> instance.port() == 80)
                .singleElement()
                .satisfies(instance -> {
                    assertThat(instance.status()).isEqualTo(InstanceStatus.UP);
                    assertThat(instance.zone()).isEqualTo("a");
                });
        assertThat(rollcall.services()).containsExactly("users");
    }

    @ParameterizedTest
    @ValueSource(strings = {"vipAddress", "secureVipAddress"})
    void applicationIsFoundByItsVirtualAddresses(String kind) throws IOException {
        rollcall.service("people.example").ready();

        registerForeign("USERS", "host:users:80", 80, ",\"" + kind + "\":\"staff.example,people.example\"");

        rollcall.service("people.example").awaitInstances(1, AWAIT_TIMEOUT); // Found by the watch.
        try (Rollcall newCaller = LongTimeouts.builder(
                        URI.create("eureka://127.0.0.1:" + registry.uri().getPort()))
                .build()) {
            assertThat(newCaller.service("people.example").instances()).hasSize(1); // Found by a fetch.
        }
    }

    @Test
    void httpsInstanceThatAlsoEnablesItsPlainPortIsSecure() throws IOException {
        registerForeign("USERS", "host:users:8443", 8080, ",\"securePort\":{\"$\":8443,\"@enabled\":\"true\"}");

        rollcall.service("users").awaitInstances(1, AWAIT_TIMEOUT);

        assertThat(rollcall.service("users").instances())
                .allMatch(instance -> instance.secure() && instance.port() == 8443);
        assertThat(registry.instances("users")).allMatch(instance -> instance.secure() && instance.port() == 8443);
    }

    /** Operators restore traffic either by overriding the status with UP or by deleting their override. */
    @ParameterizedTest
    @EnumSource(names = {"DOWN", "DRAINING"})
    void changesStatusDespiteUpOverride(InstanceStatus status) throws IOException {
        Registration orders = rollcall.register(ServiceInstance.named("orders")
                .id("o-1")
                .host("10.0.0.1")
                .port(80)
                .build());
        orders.awaitUp(AWAIT_TIMEOUT);
        Request overrideRequest = new Request.Builder()
                .url(registry.uri() + "/eureka/apps/ORDERS/o-1/status?value=UP")
                .put(RequestBody.EMPTY)
                .build();
        new OkHttpClient().newCall(overrideRequest).execute().close();

        orders.setStatus(status);

        await().untilAsserted(() -> assertThat(registry.instances("orders"))
                .singleElement()
                .extracting(instance -> instance.status().name())
                .isEqualTo(status.name()));
    }

    @Test
    void appliesPolicyToEverySpellingOfServiceName() throws IOException {
        registerForeign("USERS", "prod", 80, ",\"metadata\":{\"env\":\"prod\"}");
        registerForeign("USERS", "test", 82, ",\"metadata\":{\"env\":\"test\"}");
        DiscoveredService upperCase = rollcall.service("USERS");
        upperCase.awaitInstances(2, AWAIT_TIMEOUT);

        ServicePolicy prod = ServicePolicy.builder().require(Subset.env("prod")).build();
        rollcall.setPolicies(ServicePolicies.defaults().with(Map.of("users", prod)));

        assertThat(upperCase.eligibleInstances(RequestContext.empty()))
                .extracting(ServiceInstance::id)
                .containsExactly("prod");
        assertThat(rollcall.service("users")).isSameAs(upperCase);
    }

    @Test
    void appliesPolicyToEverySpellingIfOnlyOneOfTwoRegistriesIgnoresCase() {
        try (Rollcall caller = LongTimeouts.builder(registry.uri())
                .alsoDiscoverFrom("eureka://127.0.0.1:" + registry.port())
                .service("users", policy -> policy.require(Subset.env("prod")))
                .build()) {
            assertThat(caller.service("USERS").policy().required()).hasToString("[env prod]");
            assertThat(caller.service("USERS")).isNotSameAs(caller.service("users"));
        }
    }

    @Test
    void usesCopyIfFirstLookupFails() {
        registry.add("users", "http://127.0.0.1:8081");
        rollcall.services();
        registry.add("users", "http://127.0.0.1:8082");
        registry.stop();

        assertThat(rollcall.service("users").instances())
                .map(ServiceInstance::port)
                .containsExactly(8081);
        assertThatThrownBy(() -> rollcall.service("stock").instances()).hasMessageContaining("not known yet");

        registry.restart();
        rollcall.service("users").awaitInstances(2, AWAIT_TIMEOUT);
    }

    @Test
    void ignoresCopyOlderThanSnapshotMaxAge() {
        registry.add("users", "http://127.0.0.1:8081");
        try (Rollcall caller = LongTimeouts.builder(URI.create("eureka://127.0.0.1:" + registry.port()))
                .snapshotMaxAge(Duration.ofMillis(1))
                .build()) {
            caller.services();
            registry.stop();

            assertThatThrownBy(() -> caller.service("users").instances()).hasMessageContaining("not known yet");
        }
    }
}
