package io.rollcall.spring.testing;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.loadbalancer.core.DelegatingServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import reactor.core.publisher.Flux;

/** A load balancer configuration that lists only instances of version 2.0.0, for one service or for all. */
public class SecondVersion {
    @Bean
    ServiceInstanceListSupplier instancesOfSecondVersion(ConfigurableApplicationContext context) {
        return new DelegatingServiceInstanceListSupplier(ServiceInstanceListSupplier.builder()
                .withBlockingDiscoveryClient()
                .build(context)) {
            @Override
            public Flux<List<ServiceInstance>> get() {
                return getDelegate()
                        .get()
                        .map(instances -> instances.stream()
                                .filter(instance -> "2.0.0".equals(version(instance)))
                                .toList());
            }
        };
    }

    private static @Nullable String version(ServiceInstance instance) {
        Map<String, String> metadata = instance.getMetadata();
        return metadata == null ? null : metadata.get("version");
    }
}
