package io.rollcall.spring.cloud;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.model.ServiceInstance;
import java.net.URI;
import org.junit.jupiter.api.Test;
import org.springframework.cloud.client.loadbalancer.LoadBalancerUriTools;

class CloudInstanceTest {
    private final ServiceInstance.Builder builder =
            ServiceInstance.named("user-service").id("u-1").host("10.0.0.5").port(8443);

    @Test
    void hasTheValuesOfTheRegisteredInstance() {
        CloudInstance instance = new CloudInstance(
                builder.secure(true).version("2.0.0").metadata("team", "users").build());

        assertThat(instance.getServiceId()).isEqualTo("user-service");
        assertThat(instance.getInstanceId()).isEqualTo("u-1");
        assertThat(instance.getUri()).isEqualTo(URI.create("https://10.0.0.5:8443"));
        assertThat(instance.isSecure()).isTrue();
        assertThat(instance.getMetadata()).containsEntry("version", "2.0.0").containsEntry("team", "users");
    }

    @Test
    void bracketsIpv6AddressOnce() {
        CloudInstance instance =
                new CloudInstance(builder.host("2001:db8::5").port(8080).build());

        assertThat(instance.getUri()).isEqualTo(URI.create("http://[2001:db8::5]:8080"));
        assertThat(LoadBalancerUriTools.reconstructURI(instance, URI.create("http://user-service/users/42")))
                .isEqualTo(URI.create("http://[2001:db8::5]:8080/users/42"));
    }
}
