package io.rollcall.mock.dialects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegisteredStatus;
import io.rollcall.mock.instance.RegistrationRequest;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.context.ConfigurableApplicationContext;

/** Tests a typical Spring Cloud Netflix application. */
class SpringEurekaTest {

    /** The TTL is long because instances that the test registers directly send no heartbeats. */
    @AutoClose
    private final MockRegistry registry =
            MockRegistry.builder().ttl(Duration.ofHours(1)).token("s3cret").start();

    @Test
    @SuppressWarnings("unchecked")
    void registersDiscoversChangesItsStatusAndLeaves() {
        registry.register(RegistrationRequest.of("users", "127.0.0.1", 9000).build());
        try (ConfigurableApplicationContext app = SpringApp.start(
                "eureka.client.service-url.defaultZone=http://any:s3cret@127.0.0.1:" + registry.port() + "/eureka/",
                // Use Spring's transport. Netflix's transport is on the class path only for another test.
                "eureka.client.jersey.enabled=false",
                "eureka.instance.hostname=localhost",
                "eureka.instance.metadata-map.version=1.4.0",
                "spring.cloud.consul.enabled=false")) {
            await().until(() -> registry.instances("orders").size() == 1);
            RegisteredInstance registeredInstance = registry.instances("orders").get(0);
            assertThat(registeredInstance.metadata()).containsEntry("version", "1.4.0");
            assertThat(registeredInstance.port()).isEqualTo(SpringApp.port(app));

            DiscoveryClient client = app.getBean(DiscoveryClient.class);
            await().until(() -> client.getInstances("users").size() == 1);
            ServiceInstance users = client.getInstances("users").get(0);
            assertThat(users.getUri()).hasToString("http://127.0.0.1:9000");
            assertThat(client.getServices()).contains("users");

            ServiceRegistry<Registration> eureka = app.getBean(ServiceRegistry.class);
            Registration registration = app.getBean(Registration.class);
            eureka.setStatus(registration, "OUT_OF_SERVICE");
            await().until(() -> registry.instances("orders").get(0).status() == RegisteredStatus.DRAINING);
            eureka.setStatus(registration, "CANCEL_OVERRIDE");
            await().until(() -> registry.instances("orders").get(0).status() == RegisteredStatus.UP);
        }
        assertThat(registry.instances("orders")).isEmpty();
    }
}
