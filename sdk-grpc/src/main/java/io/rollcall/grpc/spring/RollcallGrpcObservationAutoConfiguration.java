package io.rollcall.grpc.spring;

import io.grpc.ClientInterceptor;
import io.micrometer.core.instrument.binder.grpc.GrpcClientObservationConvention;
import io.micrometer.core.instrument.binder.grpc.GrpcServerObservationConvention;
import io.micrometer.observation.ObservationRegistry;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.grpc.client.GlobalClientInterceptor;

/**
 * Applies OpenTelemetry's naming conventions to Spring Boot's gRPC observations, and adds the instance that served each
 * call. A convention bean that the application defines takes precedence.
 */
@AutoConfiguration(
        afterName = {
            "org.springframework.boot.micrometer.observation.autoconfigure.ObservationAutoConfiguration",
            "org.springframework.boot.grpc.client.autoconfigure.GrpcClientObservationAutoConfiguration"
        })
@ConditionalOnClass({GrpcClientObservationConvention.class, GlobalClientInterceptor.class})
@ConditionalOnBean(ObservationRegistry.class)
final class RollcallGrpcObservationAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean(GrpcClientObservationConvention.class)
    RpcClientConvention rollcallRpcClientConvention() {
        return new RpcClientConvention();
    }

    @Bean
    @ConditionalOnMissingBean(GrpcServerObservationConvention.class)
    RpcServerConvention rollcallRpcServerConvention() {
        return new RpcServerConvention();
    }

    /**
     * Adds the instance to the call's observation. Spring Boot's interceptor is defined earlier, and has already opened
     * that observation.
     */
    @Bean
    @GlobalClientInterceptor
    ClientInterceptor rollcallObservedInstance(ObservationRegistry observations) {
        return new ObservedInstance(observations);
    }
}
