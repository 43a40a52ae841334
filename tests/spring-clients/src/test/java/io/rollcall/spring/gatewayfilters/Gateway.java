package io.rollcall.spring.gatewayfilters;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;

import io.rollcall.spring.TestApplication;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.client.ReactorResourceFactory;

/** A running gateway with either balancer. */
final class Gateway implements AutoCloseable {
    /** The request header that selects a route. Its value is {@code route@service}. */
    static final String ROUTE_HEADER = "X-Route";

    /** The response header in which an exception handler reports what {@code ServiceCallException.find} returned. */
    static final String REASON_HEADER = "X-Rollcall-Test-Reason";

    private final HttpClient browser =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Instances instances;
    private final ConfigurableApplicationContext app;

    Gateway(SpringApplicationBuilder application, Instances instances, boolean usesRollcall) {
        this.instances = instances;
        this.app = application
                .initializers(context -> context.getBeanFactory().registerSingleton("instances", instances))
                .properties(
                        "spring.application.name=gateway",
                        "server.address=127.0.0.1",
                        "server.port=0",
                        "server.shutdown=immediate",
                        "test.circuit-breakers=true",
                        "rollcall.registry=" + instances.registry,
                        "rollcall.loadbalancer.enabled=" + usesRollcall,
                        "rollcall.defaults.retry.backoff.base=1ms",
                        "rollcall.defaults.retry.backoff.max=2ms",
                        "resilience4j.timelimiter.configs.default.timeout-duration=1m",
                        "resilience4j.timelimiter.instances.slow.timeout-duration="
                                + Situation.SHORT_TIMEOUT.dividedBy(2),
                        // No visit may depend on the failures of earlier visits.
                        "rollcall.defaults.strategy=round-robin",
                        "rollcall.defaults.outlier-detection.enabled=false",
                        "rollcall.defaults.retry.min-per-second=10000",
                        "spring.cloud.circuitbreaker.bulkhead.resilience4j.enabled=false",
                        "resilience4j.circuitbreaker.configs.default.sliding-window-size=20000",
                        "resilience4j.circuitbreaker.configs.default.minimum-number-of-calls=20000")
                .run();
    }

    List<String> routeNames() {
        return app.getBean(RouteTable.class).names();
    }

    /** Returns the form in which {@code route} appears in the URLs of its requests. */
    static String toCaseName(String route) {
        return route.replaceAll("\\W", "");
    }

    /** Visits twice if the visits can differ, because of a cache or because round robin reaches a dead instance. */
    List<Visit> visit(String route, RequestKind kind, Situation situation) throws Exception {
        int count = situation.service.equals("half") || route.contains("ResponseCache") ? 2 : 1;
        // The parameter "case" keeps the entries of a cache apart, and lets MvcRoutes choose the HTTP client.
        String caseId = toCaseName(route) + "-" + situation + "-" + UUID.randomUUID();
        List<Visit> visits = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            String visitId = caseId + i;
            List<Message> forwardedRequests = instances.expectVisit(visitId, situation);
            HttpResponse<String> response = send(kind, route + "@" + situation.service, caseId, visitId);
            Message message = Message.of(
                    "status " + response.statusCode(), response.headers().map(), response.body());
            String reason = response.headers().firstValue(REASON_HEADER).orElse(null);
            visits.add(new Visit(response.statusCode(), message, List.copyOf(forwardedRequests), reason));
        }
        return visits;
    }

    private HttpResponse<String> send(RequestKind kind, String routeId, String caseId, String visitId)
            throws Exception {
        URI url = URI.create("http://127.0.0.1:" + TestApplication.port(app)
                + "/api/items/caf%C3%A9?color=red&color=a%20b%2Bc&flag&case=" + caseId);
        HttpRequest.Builder request = kind.newRequest(url)
                .header(Instances.VISIT_HEADER, visitId)
                .header(ROUTE_HEADER, routeId)
                .headers("X-Color", "red", "X-Color", "blue", "Cookie", "cart=7")
                .headers("X-Fixed", instances.fixedUrl + "/moved", "X-Other", "lb://other/moved")
                .timeout(AWAIT_TIMEOUT);
        if (routeId.contains("CORS")) {
            request.header("Origin", "https://shop.example");
        }
        return browser.send(request.build(), BodyHandlers.ofString());
    }

    @Override
    public void close() {
        app.getBeanProvider(ReactorResourceFactory.class)
                .forEach(resources -> resources.setShutdownQuietPeriod(Duration.ZERO));
        app.close();
    }
}
