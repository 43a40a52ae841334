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
 * Gives Boot's observation of each gRPC call the names that OpenTelemetry has for it, and the instance that served it.
 * A convention of the application's own takes precedence.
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

    /** Within Boot's own interceptor, which has been defined before. */
    @Bean
    @GlobalClientInterceptor
    ClientInterceptor rollcallObservedInstance(ObservationRegistry observations) {
        return new ObservedInstance(observations);
    }
}
