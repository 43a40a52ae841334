package io.rollcall.spring.cloud.loadbalancer.clients;

import static org.springframework.cloud.gateway.server.mvc.filter.BeforeFilterFunctions.stripPrefix;
import static org.springframework.cloud.gateway.server.mvc.filter.LoadBalancerFilterFunctions.lb;
import static org.springframework.cloud.gateway.server.mvc.handler.GatewayRouterFunctions.route;
import static org.springframework.cloud.gateway.server.mvc.handler.HandlerFunctions.http;
import static org.springframework.web.servlet.function.RequestPredicates.path;

import java.net.URI;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.ServerResponse;

/** A gateway over Web MVC that sends {@code /user-service/…} to that service. */
@SpringBootConfiguration
@EnableAutoConfiguration
class WebMvcGateway {
    /** Names the service for a route that matches all paths, including the error page. */
    static final String SERVICE_HEADER = "X-Catch-All-Service";

    static ConfigurableApplicationContext start(URI registry, Class<?>... configurations) {
        return builder(registry).sources(configurations).run();
    }

    static SpringApplicationBuilder builder(URI registry) {
        return new SpringApplicationBuilder(WebMvcGateway.class)
                .web(WebApplicationType.SERVLET)
                .properties(
                        "test.gateway=webmvc",
                        "spring.application.name=gateway",
                        "spring.http.clients.imperative.factory=jdk",
                        "spring.http.client.factory=jdk", // the name in Spring Boot 3.5
                        "rollcall.registry=" + registry,
                        "rollcall.lanes.header=x-lane",
                        "rollcall.server.deadlines=true",
                        "rollcall.registration.enabled=false",
                        "spring.web.error.include-message=always",
                        "server.address=127.0.0.1",
                        "server.port=0");
    }

    @Bean
    RouterFunction<ServerResponse> catchAllRoute() {
        return route("catch-all")
                .route(request -> request.headers().firstHeader(SERVICE_HEADER) != null, http())
                .filter((request, next) ->
                        lb(request.headers().header(SERVICE_HEADER).get(0)).filter(request, next))
                .build();
    }

    @Bean
    RouterFunction<ServerResponse> routes() {
        return route("by-path")
                .route(path("/{service:users-.*}/**"), http())
                .before(stripPrefix(1))
                .filter((request, next) -> lb(request.pathVariable("service")).filter(request, next))
                .build();
    }
}
