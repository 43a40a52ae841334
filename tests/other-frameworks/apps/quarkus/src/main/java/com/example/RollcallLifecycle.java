package com.example;

import io.micrometer.core.instrument.MeterRegistry;
import io.quarkus.runtime.ShutdownDelayInitiatedEvent;
import io.quarkus.runtime.Startup;
import io.quarkus.vertx.http.HttpServer;
import io.quarkus.vertx.http.HttpServerStart;
import io.rollcall.Rollcall;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.ObservesAsync;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Readiness;

@Singleton
class RollcallLifecycle {
    @ConfigProperty(name = "rollcall.registry") String registry;
    @ConfigProperty(name = "rollcall.env") String env;
    @ConfigProperty(name = "quarkus.application.name") String name;
    @ConfigProperty(name = "quarkus.application.version") String version;
    @Inject HttpServer server;

    @Produces @Singleton @Startup
    Rollcall create(MeterRegistry meters) {
        return Rollcalls.create(registry, meters);
    }

    // In StartupEvent, the port is still closed.
    void register(@ObservesAsync HttpServerStart event, Rollcall rollcall) {
        rollcall.register(ServiceInstance.named(name)
                .port(server.getPort())
                .version(version)
                .env(env)
                .build());
    }

    @Produces @Singleton @Readiness
    HealthCheck readiness(Rollcall rollcall) {
        return () -> HealthCheckResponse.named("rollcall")
                .status(rollcall.isReady())
                .build();
    }

    // In ShutdownEvent and @PreDestroy, the server has already stopped.
    void drain(@Observes ShutdownDelayInitiatedEvent event, Rollcall rollcall) {
        rollcall.registrations().forEach(Registration::close);
    }

    void close(@Disposes Rollcall rollcall) {
        rollcall.close();
    }
}
