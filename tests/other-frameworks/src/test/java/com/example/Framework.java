package com.example;

import java.util.List;

/** How to run the application of a framework. The script "run" builds the jars. */
enum Framework {
    QUARKUS(
            "apps/quarkus/target/quarkus-app/quarkus-run.jar",
            "/q/health/ready",
            "/q/metrics",
            List.of("quarkus.http.host=127.0.0.1", "quarkus.http.port=0", "quarkus.vertx.event-loops-pool-size=1")),
    MICRONAUT(
            "apps/micronaut/target/order-service-1.4.0.jar",
            "/health/readiness",
            "/prometheus",
            List.of(
                    "micronaut.server.host=127.0.0.1",
                    "micronaut.server.port=-1",
                    "micronaut.netty.event-loops.default.num-threads=1"));

    final String jar;
    final String readinessPath;
    final String metricsPath;
    /** A free port on loopback, and a single event loop, so that a blocked loop stops all requests. */
    final List<String> properties;

    Framework(String jar, String readinessPath, String metricsPath, List<String> properties) {
        this.jar = jar;
        this.readinessPath = readinessPath;
        this.metricsPath = metricsPath;
        this.properties = properties;
    }
}
