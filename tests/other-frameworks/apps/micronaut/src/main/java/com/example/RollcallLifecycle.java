package com.example;

import io.micrometer.core.instrument.MeterRegistry;
import io.micronaut.context.annotation.Bean;
import io.micronaut.context.annotation.Context;
import io.micronaut.context.annotation.Factory;
import io.micronaut.context.env.Environment;
import io.micronaut.context.event.ApplicationEventListener;
import io.micronaut.health.HealthStatus;
import io.micronaut.management.health.indicator.HealthIndicator;
import io.micronaut.management.health.indicator.HealthResult;
import io.micronaut.management.health.indicator.annotation.Readiness;
import io.micronaut.runtime.server.event.ServerShutdownEvent;
import io.micronaut.runtime.server.event.ServerStartupEvent;
import io.rollcall.Rollcall;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

@Factory
class RollcallLifecycle {
    @Inject Environment environment;

    @Context @Bean(preDestroy = "close")
    Rollcall create(MeterRegistry meters) {
        return Rollcalls.create(get("rollcall.registry"), meters);
    }

    @Singleton
    ApplicationEventListener<ServerStartupEvent> register(Rollcall rollcall) {
        return event -> rollcall.register(
                ServiceInstance.named(get("micronaut.application.name"))
                        .port(event.getSource().getPort())
                        .version(get("rollcall.version"))
                        .env(get("rollcall.env"))
                        .build());
    }

    @Singleton @Readiness
    HealthIndicator readiness(Rollcall rollcall) {
        return () -> Mono.fromCallable(rollcall::isReady)
                .subscribeOn(Schedulers.boundedElastic())
                .map(isReady -> isReady ? HealthStatus.UP : HealthStatus.DOWN)
                .map(status -> HealthResult.builder("rollcall", status).build());
    }

    // Leave Micronaut's graceful shutdown disabled. It stops the server too early.
    @Singleton
    ApplicationEventListener<ServerShutdownEvent> drain(Rollcall rollcall) {
        return _ -> rollcall.registrations().forEach(Registration::close);
    }

    private String get(String name) {
        return environment.getRequiredProperty(name, String.class);
    }
}
