#!/usr/bin/env bash
# Spring Boot 4.2.0 (spring-boot-starter-grpc-client): enabling a channel's health checks disables the retries that a
# GrpcChannelBuilderCustomizer bean has configured.
#
# Expected: health.enabled adds health checks, and changes nothing else.
# Seen: Boot calls defaultServiceConfig after the customizer, which replaces the whole config without a warning. A failed call has one
# attempt instead of three. Retries in the channel's service-config property stay.
set -euo pipefail

dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"

cat > pom.xml <<'XML'
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-parent</artifactId>
    <version>4.2.0</version>
    <relativePath/>
  </parent>
  <groupId>finding</groupId>
  <artifactId>finding</artifactId>
  <version>1</version>
  <dependencies>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-grpc-client</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-services</artifactId>
    </dependency>
  </dependencies>
</project>
XML
mkdir -p src/app
cat > src/app/App.java <<'JAVA'
package app;

import io.grpc.ManagedChannelBuilder;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.grpc.client.GrpcChannelBuilderCustomizer;
import org.springframework.grpc.client.GrpcChannelFactory;

@EnableAutoConfiguration
public class App {
    @Bean
    <B extends ManagedChannelBuilder<B>> GrpcChannelBuilderCustomizer<B> retries() {
        Map<String, ?> policy = Map.of("maxAttempts", 3.0, "initialBackoff", "0.01s", "maxBackoff", "0.1s",
                "backoffMultiplier", 2.0, "retryableStatusCodes", List.of("UNAVAILABLE"));
        return (target, builder) -> builder.defaultServiceConfig(
                Map.of("methodConfig", List.of(Map.of("name", List.of(Map.of()), "retryPolicy", policy))));
    }

    public static void main(String[] args) throws Exception {
        AtomicInteger attempts = new AtomicInteger();
        // Check stands for any method that fails. A channel's health checks use Watch.
        int port = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0)).addService(new HealthGrpc.HealthImplBase() {
            @Override
            public void check(HealthCheckRequest request, StreamObserver<HealthCheckResponse> response) {
                attempts.incrementAndGet();
                response.onError(Status.UNAVAILABLE.asException());
            }

            @Override
            public void watch(HealthCheckRequest request, StreamObserver<HealthCheckResponse> response) {
                response.onNext(HealthCheckResponse.newBuilder().setStatus(HealthCheckResponse.ServingStatus.SERVING).build());
            }
        }).build().start().getPort();
        List<String> names = List.of("plain", "health", "properties");
        List<String> options = new ArrayList<>(List.of("health.health.enabled=true", "properties.health.enabled=true"));
        names.forEach(name -> options.add(name + ".target=static://127.0.0.1:" + port));
        for (String option : List.of("name[0].service=grpc.health.v1.Health", "retry.max-attempts=4", "retry.initial-backoff=10ms",
                "retry.max-backoff=100ms", "retry.backoff-multiplier=2", "retry.retryable-status-codes=UNAVAILABLE")) {
            options.add("properties.service-config.method[0]." + option);
        }
        String[] arguments = options.stream().map(option -> "--spring.grpc.client.channel." + option).toArray(String[]::new);
        GrpcChannelFactory channels = SpringApplication.run(App.class, arguments).getBean(GrpcChannelFactory.class);
        for (String name : names) {
            try {
                HealthGrpc.newBlockingStub(channels.createChannel(name)).check(HealthCheckRequest.getDefaultInstance());
            } catch (StatusRuntimeException e) {
                System.out.println("SEEN " + name + ": " + attempts.getAndSet(0));
            }
        }
        Runtime.getRuntime().halt(0);
    }
}
JAVA
mvn -q -B dependency:copy-dependencies -DoutputDirectory=lib
javac -cp 'lib/*' -d classes src/app/App.java
timeout 180 java -cp 'classes:lib/*' app.App > log
sed -n 's/^SEEN //p' log | tee seen
diff seen - <<'SEEN'
plain: 3
health: 1
properties: 4
SEEN
