/**
 * Auto-configuration for Spring Boot's gRPC starters. Start with {@code RollcallGrpcClientAutoConfiguration} for
 * clients and {@code RollcallGrpcServerAutoConfiguration} for servers.
 */
@NullMarked
package io.rollcall.grpc.spring;

import org.jspecify.annotations.NullMarked;
