package io.rollcall.spring.gatewayfilters;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;

class MvcFiltersTest extends FiltersContract {

    @Override
    SpringApplicationBuilder application() {
        return new SpringApplicationBuilder(MvcRoutes.class)
                .web(WebApplicationType.SERVLET)
                .properties("test.gateway=webmvc", "spring.cloud.gateway.server.webmvc.trusted-proxies=.*");
    }

    @Override
    Set<String> builtInFilters() {
        return MvcRoutes.BUILT_IN_FILTERS;
    }

    @Override
    Map<String, String> excludedFilters() {
        return Map.of(
                "RateLimit", "It needs Bucket4j, and only rejects the request or adds a response header.",
                "TokenRelay", "It only sets a request header, and Spring Security would change all other tests.");
    }

    @Override
    List<String> mainRoutes() {
        return List.of(
                "Lb + Uri",
                "ModifyRequestBody",
                // The variant that uses Spring Retry does not retry after an exception, with either balancer.
                builtInFilters().contains("FrameworkRetry") ? "FrameworkRetry" : "Retry",
                "CircuitBreaker for 503 to /FallbackHeaders",
                MvcRoutes.HANDWRITTEN_WRAPPER);
    }
}
