/** Auto-configuration for Spring Boot's gRPC starters. */
@NullMarked
package io.rollcall.grpc.spring;

import org.jspecify.annotations.NullMarked;
