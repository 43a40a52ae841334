package io.rollcall.mock.dialects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegisteredStatus;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.mock.request.RequestPattern;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.context.ConfigurableApplicationContext;

/** Tests a typical Spring Cloud Consul application. */
class SpringConsulTest {

    /** The TTL is long because instances that the test registers directly send no heartbeats. */
    @AutoClose
    private final MockRegistry registry =
            MockRegistry.builder().ttl(Duration.ofHours(1)).token("s3cret").start();

    @Test
    @SuppressWarnings("unchecked")
    void registersRenewsDiscoversChangesItsStatusAndLeaves() {
        registry.register(RegistrationRequest.of("users", "127.0.0.1", 9000).build());
        try (ConfigurableApplicationContext app = SpringApp.start(
                "spring.cloud.consul.host=127.0.0.1",
                "spring.cloud.consul.port=" + registry.port(),
                "spring.cloud.consul.discovery.acl-token=s3cret",
                "spring.cloud.consul.discovery.hostname=localhost",
                "spring.cloud.consul.discovery.heartbeat.enabled=true",
                "spring.cloud.consul.discovery.metadata.version=1.4.0",
                "eureka.client.enabled=false")) {
            // The instance's check is critical until the first heartbeat.
            awaitStatus(RegisteredStatus.UP);
            RegisteredInstance registeredInstance = registry.instances("orders").get(0);
            assertThat(registeredInstance.metadata()).containsEntry("version", "1.4.0");
            assertThat(registeredInstance.port()).isEqualTo(SpringApp.port(app));
            assertThat(registry.requests(RequestPattern.heartbeat("orders"))).isNotEmpty();

            DiscoveryClient client = app.getBean(DiscoveryClient.class);
            assertThat(client.getInstances("users"))
                    .singleElement()
                    .satisfies(users -> assertThat(users.getUri()).hasToString("http://127.0.0.1:9000"));
            assertThat(client.getServices()).contains("orders", "users");

            ServiceRegistry<Registration> consul = app.getBean(ServiceRegistry.class);
            Registration registration = app.getBean(Registration.class);
            consul.setStatus(registration, "OUT_OF_SERVICE");
            awaitStatus(RegisteredStatus.DRAINING);
            consul.setStatus(registration, "UP");
            awaitStatus(RegisteredStatus.UP);
        }
        assertThat(registry.instances("orders")).isEmpty();
    }

    private void awaitStatus(RegisteredStatus status) {
        await().until(() -> registry.instances("orders").stream().anyMatch(instance -> instance.status() == status));
    }
}
