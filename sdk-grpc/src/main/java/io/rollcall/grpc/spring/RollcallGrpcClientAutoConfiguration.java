package io.rollcall.grpc.spring;

import io.grpc.ManagedChannelBuilder;
import io.rollcall.Rollcall;
import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.grpc.client.autoconfigure.GrpcClientAutoConfiguration;
import org.springframework.boot.grpc.client.autoconfigure.GrpcClientProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.grpc.client.GrpcChannelBuilderCustomizer;

/**
 * Load-balances Spring Boot's gRPC channels whose target is {@code rollcall:///NAME}. For example:
 *
 * <pre>{@code
 * spring.grpc.client.channel.greeter.target: rollcall:///greeter
 * }</pre>
 */
@AutoConfiguration(after = {RollcallAutoConfiguration.class, GrpcClientAutoConfiguration.class})
@ConditionalOnClass({GrpcChannelBuilderCustomizer.class, GrpcClientProperties.class, RollcallAutoConfiguration.class})
@ConditionalOnSingleCandidate(Rollcall.class)
final class RollcallGrpcClientAutoConfiguration {

    /** Runs after Spring Boot's customizers, which set the {@code round_robin} policy. */
    @Bean
    <B extends ManagedChannelBuilder<B>> GrpcChannelBuilderCustomizer<B> rollcallChannels(
            Rollcall rollcall, GrpcClientProperties properties, Environment environment) {
        return new BalancedChannels<>(rollcall, properties, environment);
    }
}
