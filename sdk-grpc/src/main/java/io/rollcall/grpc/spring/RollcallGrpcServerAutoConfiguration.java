package io.rollcall.grpc.spring;

import io.rollcall.spring.RollcallRegistration;
import io.rollcall.spring.autoconfigure.RollcallRegistrationAutoConfiguration;
import io.rollcall.spring.internal.registration.ListeningPorts;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AbstractDependsOnBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.grpc.server.autoconfigure.GrpcServerAutoConfiguration;
import org.springframework.boot.grpc.server.autoconfigure.GrpcServerProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.grpc.server.lifecycle.GrpcServerLifecycle;

/**
 * Registers the port of Spring Boot's gRPC server in the {@code port.grpc} metadata. If there is no web server, the
 * gRPC port is also the instance's main port. The application drains and deregisters before the gRPC server stops.
 */
@AutoConfiguration(after = {GrpcServerAutoConfiguration.class, RollcallRegistrationAutoConfiguration.class})
@ConditionalOnClass({GrpcServerLifecycle.class, GrpcServerProperties.class, RollcallRegistration.class})
@ConditionalOnBean(GrpcServerLifecycle.class)
final class RollcallGrpcServerAutoConfiguration {

    @Bean
    @Primary
    GrpcServerPort rollcallGrpcServerPort(
            ObjectProvider<ListeningPorts> portProviders,
            GrpcServerProperties server,
            ObjectProvider<RollcallRegistration> registration) {
        return new GrpcServerPort(portProviders, server, registration);
    }

    @Bean
    static RegistrationAfterServer rollcallRegistrationAfterGrpcServer() {
        return new RegistrationAfterServer();
    }

    /**
     * Makes the registration start after the gRPC server, because the registration needs the server's port. By default,
     * Spring Boot starts the gRPC server last.
     */
    static class RegistrationAfterServer extends AbstractDependsOnBeanFactoryPostProcessor {
        RegistrationAfterServer() {
            super(RollcallRegistration.class, GrpcServerLifecycle.class);
        }
    }
}
