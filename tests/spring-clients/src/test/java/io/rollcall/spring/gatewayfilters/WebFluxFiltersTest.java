package io.rollcall.spring.gatewayfilters;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.util.ClassUtils;

class WebFluxFiltersTest extends FiltersContract {
    private static final String PREFIX = "spring.cloud.gateway.server.webflux.";

    /** Spring Boot 3 would prefer the Tomcat of the other tests, but Gateway requires Netty. */
    private static final String BOOT_3_NETTY =
            "org.springframework.boot.web.embedded.netty.NettyReactiveWebServerFactory";

    @Override
    SpringApplicationBuilder application() {
        return new SpringApplicationBuilder(WebFluxRoutes.class)
                .web(WebApplicationType.REACTIVE)
                .properties(
                        "test.gateway=webflux",
                        "spring.main.sources=" + (ClassUtils.isPresent(BOOT_3_NETTY, null) ? BOOT_3_NETTY : ""),
                        PREFIX + "trusted-proxies=.*",
                        PREFIX + "filter.local-response-cache.enabled=true",
                        PREFIX + "global-filter.local-response-cache.enabled=false",
                        PREFIX + "globalcors.cors-configurations[/**].allowed-origins=https://shop.example",
                        PREFIX + "globalcors.cors-configurations[/**].allowed-methods=*");
    }

    @Override
    Set<String> builtInFilters() {
        return WebFluxRoutes.BUILT_IN_FILTERS;
    }

    @Override
    Map<String, String> excludedFilters() {
        return Map.of(
                "JsonToGrpc", "It connects to the route's host itself, and never uses a balancer.",
                "TokenRelay", "It only sets a request header, and Spring Security would change all other tests.");
    }

    @Override
    List<String> mainRoutes() {
        return List.of(
                "RewritePath with two slashes",
                "Retry for the client's exception",
                "CircuitBreaker to /FallbackHeaders",
                "early response header + late response header",
                "CircuitBreaker to /controller",
                "CircuitBreaker that resumes",
                "late cookie");
    }
}
