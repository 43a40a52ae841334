package io.rollcall.mock.dialects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.netflix.appinfo.DataCenterInfo;
import com.netflix.appinfo.InstanceInfo;
import com.netflix.appinfo.MyDataCenterInfo;
import com.netflix.discovery.DiscoveryClient;
import com.netflix.discovery.converters.wrappers.CodecWrappers;
import com.netflix.discovery.shared.Applications;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegisteredStatus;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.mock.request.Operation;
import io.rollcall.mock.request.RequestPattern;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that Netflix's eureka-client registers, renews, discovers, changes its status and deregisters. */
class NetflixEurekaClientTest {

    /** The TTL is long because instances that the test registers directly send no heartbeats. */
    @AutoClose
    private final MockRegistry registry =
            MockRegistry.builder().ttl(Duration.ofHours(1)).start();

    @ParameterizedTest
    @ValueSource(strings = {"/eureka/", "/eureka/v2/"})
    void completesRegistrationLifecycle(String path) {
        registry.register(RegistrationRequest.of("users", "10.0.0.7", 9000)
                .metadata("version", "2.0.0")
                .build());
        DiscoveryClient client = EurekaClients.start(registry, path, "orders", 8080);
        try {
            RegisteredInstance instance = awaitRegistered("orders", RegisteredStatus.UP);
            assertThat(instance.ip()).isEqualTo("localhost");
            assertThat(instance.port()).isEqualTo(8080);
            assertThat(instance.metadata()).containsEntry("version", "1.4.0").containsEntry("zone", "eu-1a");

            // The Eureka client sees instances that were registered through the registry's native API.
            await().until(() -> !client.getInstancesByVipAddress("users", false).isEmpty());
            InstanceInfo users = client.getApplication("USERS").getInstances().get(0);
            assertThat(users.getHostName()).isEqualTo("10.0.0.7");
            assertThat(users.getPort()).isEqualTo(9000);
            assertThat(users.getMetadata()).isEqualTo(Map.of("version", "2.0.0"));
            // The client receives its own instance in a delta, with the values that it registered.
            await().until(() -> client.getApplication("ORDERS") != null);
            InstanceInfo discoveredInstance =
                    client.getApplication("ORDERS").getInstances().get(0);
            assertThat(discoveredInstance.getInstanceId()).isEqualTo("localhost:orders:8080");
            assertThat(discoveredInstance.getHomePageUrl()).isEqualTo("http://localhost:8080/");
            assertThat(discoveredInstance.getLeaseInfo().getDurationInSecs()).isEqualTo(60);

            registry.deregister("users", users.getInstanceId());
            await().until(() -> client.getApplication("USERS") == null
                    || client.getApplication("USERS").getInstances().isEmpty());

            client.getApplicationInfoManager().setInstanceStatus(InstanceInfo.InstanceStatus.DOWN);
            awaitRegistered("orders", RegisteredStatus.DOWN);
            await().until(() ->
                    !registry.requests(RequestPattern.heartbeat("orders")).isEmpty());
        } finally {
            client.shutdown();
        }

        assertThat(registry.instances("orders")).isEmpty();
        assertThat(registry.requests(RequestPattern.deregister("orders"))).hasSize(1);
    }

    /** A Consul registration without a check never expires, but the Eureka client stores lease seconds in an int. */
    @Test
    void discoversInstanceWithoutLeaseExpiry() throws Exception {
        HttpRequest request = HttpRequest.newBuilder(registry.uri().resolve("/v1/agent/service/register"))
                .PUT(BodyPublishers.ofString("{\"Name\": \"users\", \"Address\": \"10.0.0.7\", \"Port\": 9000}"))
                .build();
        HttpClient.newHttpClient().send(request, BodyHandlers.discarding());
        DiscoveryClient client = EurekaClients.start(registry, "/eureka/", "orders", 8080);
        try {
            await().until(() -> !client.getInstancesByVipAddress("users", false).isEmpty());
        } finally {
            client.shutdown();
        }
    }

    @Test
    void registersAgainWhenItsLeaseIsLost() {
        DiscoveryClient client = EurekaClients.start(registry, "/eureka/", "orders", 8080);
        try {
            awaitRegistered("orders", RegisteredStatus.UP);
            registry.faults().on(Operation.HEARTBEAT).loseLease().once();

            await().until(() -> registry.requests(RequestPattern.heartbeat("orders")).stream()
                    .anyMatch(request -> request.status() == 404));

            awaitRegistered("orders", RegisteredStatus.UP);
        } finally {
            client.shutdown();
        }
    }

    /** The client requests JSON, but it includes an XML codec that servers and tools use. */
    @Test
    void acceptsXmlFromClient() throws Exception {
        InstanceInfo orders = InstanceInfo.Builder.newBuilder()
                .setAppName("orders")
                .setInstanceId("localhost:orders:8080")
                .setHostName("localhost")
                .setIPAddr("127.0.0.1")
                .setPort(8080)
                .setVIPAddress("orders")
                .setMetadata(Map.of("note", "a < b & c"))
                .setDataCenterInfo(new MyDataCenterInfo(DataCenterInfo.Name.MyOwn))
                .build();
        HttpClient http = HttpClient.newHttpClient();
        HttpRequest register = HttpRequest.newBuilder(registry.uri().resolve("/eureka/apps/ORDERS"))
                .header("Content-Type", "application/xml")
                .POST(BodyPublishers.ofString(new CodecWrappers.XStreamXml().encode(orders)))
                .build();
        assertThat(http.send(register, BodyHandlers.ofString()).statusCode()).isEqualTo(204);

        HttpRequest list =
                HttpRequest.newBuilder(registry.uri().resolve("/eureka/apps")).build();
        String xml = http.send(list, BodyHandlers.ofString()).body();

        Applications applications = new CodecWrappers.XStreamXml().decode(xml, Applications.class);
        InstanceInfo decodedInstance =
                applications.getRegisteredApplications("ORDERS").getInstances().get(0);
        assertThat(decodedInstance.getInstanceId()).isEqualTo("localhost:orders:8080");
        assertThat(decodedInstance.getPort()).isEqualTo(8080);
        assertThat(decodedInstance.getMetadata()).isEqualTo(Map.of("note", "a < b & c"));
        assertThat(applications.getReconcileHashCode()).isEqualTo(applications.getAppsHashCode());
    }

    private RegisteredInstance awaitRegistered(String service, RegisteredStatus status) {
        await().until(() -> {
            List<RegisteredInstance> instances = registry.instances(service);
            return instances.size() == 1 && instances.get(0).status() == status;
        });
        return registry.instances(service).get(0);
    }
}
