package io.rollcall.grpc.spring;

import io.grpc.ServerInterceptor;
import io.rollcall.grpc.RollcallGrpc;
import io.rollcall.spring.internal.propagation.PropagatedHeaders;
import io.rollcall.spring.propagation.RollcallPropagationAutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.grpc.server.autoconfigure.GrpcServerProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.grpc.server.GlobalServerInterceptor;

/**
 * What balanced calls take from the gRPC call being served, as they do from an HTTP request: its deadline and the
 * propagated headers. For each of Boot's gRPC servers, also the one within a web server.
 */
@AutoConfiguration(after = RollcallPropagationAutoConfiguration.class)
@ConditionalOnClass({GrpcServerProperties.class, RollcallPropagationAutoConfiguration.class})
@ConditionalOnBean(PropagatedHeaders.Names.class)
final class RollcallGrpcPropagationAutoConfiguration {

    /** Before other interceptors, which may call services, too. */
    @Bean
    @Order(Ordered.HIGHEST_PRECEDENCE)
    @GlobalServerInterceptor
    ServerInterceptor rollcallGrpcDeadlines() {
        return RollcallGrpc.deadlines();
    }

    @Bean
    @Order(Ordered.HIGHEST_PRECEDENCE)
    @GlobalServerInterceptor
    ServerInterceptor rollcallGrpcPropagation(PropagatedHeaders.Names names) {
        return new MetadataToHeaders(names);
    }
}
