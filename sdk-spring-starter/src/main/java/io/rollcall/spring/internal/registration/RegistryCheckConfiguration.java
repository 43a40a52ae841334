package io.rollcall.spring.internal.registration;

import io.rollcall.Rollcall;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Provides the {@link RegistryCheck} that the health indicator and the info contributor share. */
@Configuration(proxyBeanMethods = false)
public final class RegistryCheckConfiguration {
    @Bean
    RegistryCheck rollcallRegistryCheck(Rollcall rollcall) {
        return new RegistryCheck(rollcall::services, System::nanoTime);
    }
}
