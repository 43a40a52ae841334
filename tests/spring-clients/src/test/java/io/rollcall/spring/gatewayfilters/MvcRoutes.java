package io.rollcall.spring.gatewayfilters;

import static org.springframework.cloud.gateway.server.mvc.filter.CircuitBreakerFilterFunctions.circuitBreaker;
import static org.springframework.cloud.gateway.server.mvc.filter.LoadBalancerFilterFunctions.lb;
import static org.springframework.cloud.gateway.server.mvc.filter.RetryFilterFunctions.retry;
import static org.springframework.cloud.gateway.server.mvc.handler.GatewayRouterFunctions.route;
import static org.springframework.cloud.gateway.server.mvc.handler.HandlerFunctions.http;
import static org.springframework.cloud.gateway.server.mvc.predicate.GatewayRequestPredicates.path;

import io.rollcall.http.ServiceCallException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.gateway.server.mvc.common.MvcUtils;
import org.springframework.cloud.gateway.server.mvc.filter.AfterFilterFunctions;
import org.springframework.cloud.gateway.server.mvc.filter.BeforeFilterFunctions;
import org.springframework.cloud.gateway.server.mvc.filter.FilterFunctions;
import org.springframework.cloud.gateway.server.mvc.filter.FrameworkRetryFilterFunctions;
import org.springframework.cloud.gateway.server.mvc.filter.ResponseCacheFilterFunctions;
import org.springframework.cloud.gateway.server.mvc.filter.RetryFilterFunctions.RetryConfig;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.core.type.MethodMetadata;
import org.springframework.core.type.classreading.SimpleMetadataReaderFactory;
import org.springframework.http.HttpMethod;
import org.springframework.http.client.BufferingClientHttpRequestFactory;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.HttpComponentsClientHttpRequestFactory;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.util.StringUtils;
import org.springframework.util.unit.DataSize;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.ResourceAccessException;
import org.springframework.web.client.RestClientException;
import org.springframework.web.servlet.function.HandlerFilterFunction;
import org.springframework.web.servlet.function.HandlerFunction;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.ServerRequest;
import org.springframework.web.servlet.function.ServerResponse;
import org.springframework.web.util.ContentCachingRequestWrapper;

/**
 * An MVC gateway with routes for each built-in filter, for common pairs, and for typical custom filters. Each built-in
 * filter runs before the balancer, as in an {@code lb://} route, and also after the balancer ("Lb + …").
 */
@EnableAutoConfiguration
@RestController
@ControllerAdvice
class MvcRoutes implements RouteTable {
    static final Set<String> BUILT_IN_FILTERS = RouteTable.findGatewayClasses("server/mvc/filter/*FilterFunctions")
            .flatMap(MvcRoutes::readMethods)
            .filter(method -> method.getReturnTypeName().endsWith("Function")
                    && !method.getMethodName().contains("$"))
            .map(method -> StringUtils.capitalize(method.getMethodName()))
            .collect(Collectors.toSet());
    static final String HANDWRITTEN_WRAPPER = "wrapper with a new stream";

    private static final String AFTER_BALANCER = "Lb + ";
    private static final HandlerFilterFunction<ServerResponse, ServerResponse> NO_FILTER =
            (request, next) -> next.handle(request);

    private final Map<String, HandlerFilterFunction<ServerResponse, ServerResponse>> rows = new LinkedHashMap<>();
    private final String fixedUrl;

    MvcRoutes(Instances instances) {
        fixedUrl = instances.fixedUrl;
        addRequestFilters();
        addTargetFilters();
        addResponseFilters();
        addFailureFilters();
        addFiltersOfNewerVersions();
        names().forEach(name -> rows.put(AFTER_BALANCER + name, rows.get(name)));
        addCustomFilters();
        addPairs();
    }

    /** Reads the class file, because some classes cannot be loaded without their optional dependencies. */
    private static Stream<MethodMetadata> readMethods(String simpleName) {
        try {
            return new SimpleMetadataReaderFactory()
                            .getMetadataReader(FilterFunctions.class.getPackageName() + "." + simpleName)
                            .getAnnotationMetadata()
                            .getDeclaredMethods()
                            .stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void addRequestFilters() {
        rows.put("AddRequestHeader", FilterFunctions.addRequestHeader("X-Color", "green"));
        rows.put(
                "AddRequestHeadersIfNotPresent",
                FilterFunctions.addRequestHeadersIfNotPresent("X-Color:green,X-New:1"));
        rows.put("SetRequestHeader", FilterFunctions.setRequestHeader("X-Color", "green"));
        rows.put("MapRequestHeader", FilterFunctions.mapRequestHeader("X-Color", "X-New"));
        rows.put("RemoveRequestHeader", FilterFunctions.removeRequestHeader("Cookie"));
        addBefore("PreserveHostHeader or PreserveHost", BeforeFilterFunctions.preserveHostHeader());
        rows.put("SetRequestHostHeader", FilterFunctions.setRequestHostHeader("shop.example"));
        rows.put("RequestSize", FilterFunctions.requestSize("30B"));
        rows.put("RequestHeaderSize", FilterFunctions.requestHeaderSize("1KB"));
        rows.put("RouteId", FilterFunctions.routeId("renamed"));
        rows.put("AdaptCachedBody", MvcRoutes::cacheBody);
        addBefore(
                "ModifyRequestBody",
                BeforeFilterFunctions.modifyRequestBody(
                        String.class,
                        String.class,
                        null,
                        (request, body) -> request.method() == HttpMethod.GET ? body : "[" + body + "]"));
    }

    private void addTargetFilters() {
        rows.put("AddRequestParameter", FilterFunctions.addRequestParameter("size", "9"));
        rows.put("RemoveRequestParameter", FilterFunctions.removeRequestParameter("flag"));
        addBefore("RewriteRequestParameter", BeforeFilterFunctions.rewriteRequestParameter("color", "green"));
        rows.put("PrefixPath", FilterFunctions.prefixPath("/v1"));
        rows.put("PrefixPath with two slashes", FilterFunctions.prefixPath("/v1/"));
        rows.put("StripPrefix", FilterFunctions.stripPrefix(1));
        rows.put("StripPrefix for the whole path", FilterFunctions.stripPrefix(3));
        rows.put("SetPath", FilterFunctions.setPath("/v1/{item}"));
        rows.put("RewritePath", FilterFunctions.rewritePath("/api/(?<rest>.*)", "/${rest}"));
        rows.put("RewritePath with two slashes", FilterFunctions.rewritePath("/api(?<rest>/?.*)", "/${rest}"));
        rows.put("RequestHeaderToRequestUri", FilterFunctions.requestHeaderToRequestUri("X-Fixed"));
        addBefore("Uri", BeforeFilterFunctions.uri(fixedUrl));
        rows.put("Lb for another service", lb("other"));
        rows.put("Lb with a custom URL", lb("other", (instance, url) -> URI.create(fixedUrl)));
    }

    private void addResponseFilters() {
        rows.put("AddResponseHeader", FilterFunctions.addResponseHeader("X-Tag", "b"));
        rows.put("SetResponseHeader", FilterFunctions.setResponseHeader("X-Tag", "b"));
        rows.put("RemoveResponseHeader", FilterFunctions.removeResponseHeader("X-Tag"));
        rows.put("RewriteResponseHeader", FilterFunctions.rewriteResponseHeader("X-Tag", "a", "aa"));
        rows.put("DedupeResponseHeader", FilterFunctions.dedupeResponseHeader("X-Tag"));
        rows.put("RedirectTo", FilterFunctions.redirectTo(302, URI.create("https://shop.example")));
        addAfter("RewriteLocationResponseHeader", AfterFilterFunctions.rewriteLocationResponseHeader());
        addAfter("SetStatus", AfterFilterFunctions.setStatus(202));
        addAfter(
                "ModifyResponseBody",
                AfterFilterFunctions.modifyResponseBody(
                        String.class, String.class, null, (request, response, body) -> "[" + body + "]"));
        addAfter(
                "RemoveJsonAttributesResponseBody",
                AfterFilterFunctions.removeJsonAttributesResponseBody(List.of("secret"), false));
    }

    private void addFailureFilters() {
        rows.put("Retry for GET", retry(2));
        rows.put("Retry", retry(retryAllMethods()));
        rows.put(
                "Retry with a cached body",
                retry(retryAllMethods().setCacheBody(true)).andThen(MvcRoutes::cacheBody));
        rows.put(
                "Retry for the client's exception",
                retry(retryFor(ResourceAccessException.class)).andThen(MvcRoutes::cacheBody));
        rows.put("Retry for a cause", retry(retryFor(ConnectException.class)).andThen(MvcRoutes::cacheBody));
        rows.put("CircuitBreaker", circuitBreaker("shop"));
        rows.put("CircuitBreaker with a timeout", (request, next) -> {
            String service = request.headers().firstHeader(Gateway.ROUTE_HEADER).split("@")[1];
            return circuitBreaker(service, "/controller").filter(request, next);
        });
        for (String path : List.of("/controller", "/fixed", "/other", "/FallbackHeaders")) {
            rows.put("CircuitBreaker to " + path, circuitBreaker("shop", path));
            rows.put(
                    "CircuitBreaker for 503 to " + path,
                    circuitBreaker(
                            config -> config.setId("shop").setFallbackPath(path).setStatusCodes("503")));
        }
    }

    @SuppressWarnings("deprecation") // Retry uses frameworkRetry if Spring Retry is not on the class path.
    private void addFiltersOfNewerVersions() {
        if (BUILT_IN_FILTERS.contains("FrameworkRetry")) {
            RetryConfig config =
                    retryFor(ResourceAccessException.class).setBackoff(Duration.ofMillis(1), Duration.ofMillis(2), 2);
            rows.put(
                    "FrameworkRetry",
                    FrameworkRetryFilterFunctions.frameworkRetry(config).andThen(MvcRoutes::cacheBody));
            rows.put("FrameworkRetry after a timeout", rows.get("FrameworkRetry"));
        }
        if (BUILT_IN_FILTERS.contains("StripContextPath")) {
            rows.put("StripContextPath", FilterFunctions.stripContextPath());
        }
        if (BUILT_IN_FILTERS.contains("LocalResponseCache")) {
            rows.put(
                    "LocalResponseCache",
                    ResponseCacheFilterFunctions.localResponseCache(Duration.ofMinutes(5), DataSize.ofMegabytes(1)));
        }
    }

    private void addCustomFilters() {
        rows.put("no filter", NO_FILTER);
        rows.put("timeout", NO_FILTER);
        rows.put("buffering client", NO_FILTER);
        addWrapper("Spring's caching wrapper", request -> new ContentCachingRequestWrapper(request, 1000));
        addWrapper(HANDWRITTEN_WRAPPER, HandwrittenWrapper::new);
    }

    private void addPairs() {
        addPair("StripPrefix", "PrefixPath");
        addPair("RewritePath", "Retry for GET");
        addPair("StripPrefix", "CircuitBreaker to /fixed");
        addPair("CircuitBreaker to /other", "StripPrefix");
        addPair("CircuitBreaker to /controller", "Retry for GET");
        addPair("ModifyRequestBody", "ModifyResponseBody");
        addPair("ModifyRequestBody", "buffering client");
        addPair("Retry for the client's exception", "timeout");
    }

    private void addBefore(String name, Function<ServerRequest, ServerRequest> filter) {
        rows.put(name, HandlerFilterFunction.ofRequestProcessor(filter));
    }

    private void addAfter(String name, BiFunction<ServerRequest, ServerResponse, ServerResponse> filter) {
        rows.put(name, HandlerFilterFunction.ofResponseProcessor(filter));
    }

    private void addWrapper(String name, UnaryOperator<HttpServletRequest> wrapper) {
        addBefore(
                name,
                request -> ServerRequest.create(wrapper.apply(request.servletRequest()), request.messageConverters()));
    }

    private void addPair(String first, String second) {
        rows.put(first + " + " + second, rows.get(first).andThen(rows.get(second)));
    }

    private static RetryConfig retryAllMethods() {
        return new RetryConfig().setRetries(2).addMethods(HttpMethod.PUT, HttpMethod.POST);
    }

    private static RetryConfig retryFor(Class<? extends Throwable> exception) {
        return retryAllMethods().setExceptions(Set.of(exception));
    }

    private static ServerResponse cacheBody(ServerRequest request, HandlerFunction<ServerResponse> next)
            throws Exception {
        MvcUtils.getOrCacheBody(request).reset();
        return FilterFunctions.adaptCachedBody().filter(request, next);
    }

    @Override
    public List<String> names() {
        return List.copyOf(rows.keySet());
    }

    @Bean
    RouterFunction<ServerResponse> routes() {
        Map<String, RouterFunction<ServerResponse>> routesById = new HashMap<>();
        rows.forEach((name, filter) -> {
            for (String service : Situation.services()) {
                var filters =
                        name.startsWith(AFTER_BALANCER) ? lb(service).andThen(filter) : filter.andThen(lb(service));
                routesById.put(name + "@" + service, createRoute("/api/items/{item}", filters));
            }
        });
        return createRoute("/fixed", rows.get("Uri"))
                .and(createRoute("/other", lb("other")))
                .and(createRoute("/FallbackHeaders", rows.get("Uri").andThen(FilterFunctions.fallbackHeaders())))
                .and(request -> routesById
                        .get(request.headers().firstHeader(Gateway.ROUTE_HEADER))
                        .route(request));
    }

    private static RouterFunction<ServerResponse> createRoute(
            String path, HandlerFilterFunction<ServerResponse, ServerResponse> filter) {
        return route(path).route(path(path), http()).filter(filter).build();
    }

    /**
     * Uses the JDK's client, with two exceptions. Only a setting for the whole JVM would let that client send a Host
     * header. With either balancer, that client also fails a few of the requests with an empty streamed body, such as a
     * GET behind {@link HandwrittenWrapper}. The cause is a race in the JDK.
     */
    @Bean
    @Primary
    ClientHttpRequestFactory clientOfCase() {
        HttpClient jdkClient =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        JdkClientHttpRequestFactory defaultClient = new JdkClientHttpRequestFactory(jdkClient);
        JdkClientHttpRequestFactory timedClient = new JdkClientHttpRequestFactory(jdkClient);
        timedClient.setReadTimeout(Situation.SHORT_TIMEOUT);
        ClientHttpRequestFactory apacheClient = new HttpComponentsClientHttpRequestFactory(HttpClients.custom()
                .disableAutomaticRetries()
                .disableCookieManagement()
                .build());
        Map<String, ClientHttpRequestFactory> clientsByKeyword = Map.of(
                Situation.FIRST_HANGS.name(),
                timedClient,
                "buffering",
                new BufferingClientHttpRequestFactory(defaultClient),
                "HostHeader",
                apacheClient);
        return (url, method) -> {
            boolean streamsEmptyBody =
                    method == HttpMethod.GET && url.toString().contains(Gateway.toCaseName(HANDWRITTEN_WRAPPER));
            return clientsByKeyword.keySet().stream()
                    .filter(url.toString()::contains)
                    .findAny()
                    .map(clientsByKeyword::get)
                    .orElse(streamsEmptyBody ? apacheClient : defaultClient)
                    .createRequest(url, method);
        };
    }

    @RequestMapping("/controller")
    String fallback(HttpServletRequest request, HttpServletResponse response) {
        reportReason((Throwable) request.getAttribute(MvcUtils.CIRCUITBREAKER_EXECUTION_EXCEPTION_ATTR), response);
        return "fallback";
    }

    @ExceptionHandler
    void onError(Exception error, HttpServletResponse response) throws Exception {
        reportReason(error, response);
        if (!(error instanceof RestClientException)) {
            throw error;
        }
        response.sendError(500); // A typical handler does not look for a status among the causes.
    }

    private static void reportReason(Throwable error, HttpServletResponse response) {
        ServiceCallException.find(error)
                .ifPresent(failure -> response.setHeader(
                        Gateway.REASON_HEADER, failure.reason().name()));
    }
}
