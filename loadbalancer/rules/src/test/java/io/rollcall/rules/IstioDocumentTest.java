package io.rollcall.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.loadbalancer.policy.Locality;
import io.rollcall.loadbalancer.policy.OutlierDetection;
import io.rollcall.loadbalancer.policy.RetryPolicy;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.policy.SlowStart;
import io.rollcall.loadbalancer.route.RequestMatch;
import io.rollcall.model.RequestContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how Istio documents are read, including Istio's defaults for omitted fields. */
class IstioDocumentTest {

    @Test
    void readsSample() {
        assertThat(parseExample("istio/good/user-service.yaml").describe()).isEqualTo("""
                user-service: least-request
                  route 1 "x-canary is true" → version 2.0.0, strict
                  route 2 → 90 × version 1.4.0, 10 × version 2.0.0, strict
                """);
    }

    @Test
    void sampleCausesNoWarnings() {
        assertThat(parseExample("istio/good/user-service.yaml").warnings()).isEmpty();
    }

    @Test
    void documentationSampleMatchesTestSample() throws IOException {
        assertThat(Files.readString(Path.of("../../docs/examples/istio-user-service.yaml")))
                .isEqualTo(Examples.text("istio/good/user-service.yaml"));
    }

    @Test
    void readsSeveralKindsOfDocumentFromOneFile() {
        assertThat(parseExample("istio/good/everything.yaml").policies())
                .containsOnlyKeys("user-service", "order-service", "cart-service");
    }

    @Test
    void readsAllTrafficPolicyFields() {
        ServicePolicy policy = userServicePolicy();

        assertThat(policy.strategy().name()).isEqualTo("smooth-weighted-round-robin");
        assertThat(policy.slowStart())
                .isEqualTo(SlowStart.builder()
                        .window(Duration.ofMinutes(1))
                        .aggression(2)
                        .minShare(0.2)
                        .build());
        assertThat(policy.locality())
                .isEqualTo(Locality.builder()
                        .zone("eu-1a")
                        .minInstances(0)
                        .fallback("eu-1b")
                        .build());
        assertThat(policy.timeout()).isEqualTo(Duration.ofSeconds(9));
        assertThat(policy.attemptTimeout()).isEqualTo(Duration.ofSeconds(2));
        assertThat(policy.retry())
                .isEqualTo(RetryPolicy.builder()
                        .attempts(5)
                        .backoff(Duration.ofMillis(30), Duration.ofMillis(300))
                        .build());
        assertThat(policy.outlierDetection()).isEqualTo(OutlierDetection.defaults());
    }

    @Test
    void reportsOutlierDetectionFieldsWithoutEquivalent() {
        RuleDocument document =
                parseOutlierDetection("{consecutive5xxErrors: 7, interval: 5s, maxEjectionPercent: 50}");

        assertThat(Examples.policy(document, "users").outlierDetection())
                .isEqualTo(OutlierDetection.builder().maxEjected(0.5).build());
        assertThat(document.warnings())
                .allMatch(warning -> warning.line() == 4 && warning.message().startsWith("not supported and ignored"))
                .extracting(warning -> warning.path().replaceAll(".*\\.", ""))
                .containsExactlyInAnyOrder("consecutive5xxErrors", "interval");
    }

    @Test
    void disablesOutlierDetectionIfAllThresholdsAreZero() {
        RuleDocument document = parseOutlierDetection("{consecutive5xxErrors: 0}");

        assertThat(Examples.policy(document, "users").outlierDetection().isEnabled())
                .isFalse();
        assertThat(document.warnings()).isEmpty();
    }

    private static RuleDocument parseOutlierDetection(String fields) {
        return RuleDocument.parse("""
                apiVersion: networking.istio.io/v1
                kind: DestinationRule
                metadata: {name: a}
                spec: {host: users, trafficPolicy: {outlierDetection: %s}}
                """.formatted(fields), "a.yaml");
    }

    @Test
    void usesIstioDefaultsForOmittedFields() {
        ServicePolicy orders = Examples.policy(parseExample("istio/good/everything.yaml"), "order-service");

        assertThat(orders.strategy().name()).isEqualTo("least-request");
        assertThat(orders.slowStart()).isEqualTo(SlowStart.over(Duration.ofSeconds(30)));
        assertThat(orders.outlierDetection()).isEqualTo(ServicePolicy.defaults().outlierDetection());
    }

    @ParameterizedTest
    @CsvSource({
        "cookie, 'a=b;user=jason;c=d', true",
        "cookie, user=jasons, false",
        "x-a, '', false",
        "x-b, b, false",
        "x-b, other, true",
        "x-c, cat, false",
        "x-c, dog, true",
        "x-d, dd, false",
        "x-d, dx, true",
        ":method, HEAD, true",
        ":method, POST, false",
        ":path, /orders, false",
        "?debug, 2, false",
        "x-group, beta-1, true"
    })
    void conditionsMatchAsInIstio(String attribute, String value, boolean matches) {
        RequestContext.Attributes matchingRequest = RequestContext.of(":path", "/users/42")
                .and(":method", "GET")
                .and("x-user", "u")
                .and("Cookie", "user=jason")
                .and("?debug", "1");
        RequestMatch condition =
                Objects.requireNonNull(userServicePolicy().routes().get(0).condition());

        assertThat(condition.matches(matchingRequest)).isTrue();
        assertThat(condition.matches(matchingRequest.and(attribute, value))).isEqualTo(matches);
    }

    @ParameterizedTest
    @CsvSource({
        "'httpHeaderName: X-User', ring-hash, x-user",
        "'httpQueryParameterName: User, maglev: {tableSize: 10007}', maglev, ?User",
        "'httpHeaderName: x-user, ringHash: {minimumRingSize: 100000}', ring-hash, x-user",
        "'httpHeaderName: x-user, minimumRingSize: 16', ring-hash, x-user"
    })
    void hashesByHeaderOrQueryParameter(String hash, String strategy, String key) {
        ServicePolicy policy = Examples.policy(RuleDocument.parse("""
                        {apiVersion: networking.istio.io/v1, kind: DestinationRule, spec: {host: users,
                         trafficPolicy: {loadBalancer: {consistentHash: {%s}}}}}
                        """.formatted(hash), "x"), "users");

        assertThat(policy.strategy().name()).isEqualTo(strategy);
        assertThat(policy.hashKey()).isEqualTo(key);
    }

    @Test
    void appendsStrictRouteForUnmatchedRequests() {
        assertThat(userServicePolicy().routes())
                .last()
                .satisfies(route -> assertThat(route.condition()).isNull())
                .satisfies(route -> assertThat(route.isStrict()).isTrue());
    }

    @ParameterizedTest
    @CsvSource({
        "prod, reviews, reviews.canary.svc.cluster.local",
        "prod, reviews, reviews.canary",
        "prod, reviews.canary.svc.cluster.local, reviews",
        "prod, reviews.canary.svc, reviews"
    })
    void rejectsRouteToAnotherNamespace(String namespace, String host, String destination) {
        assertThatThrownBy(() -> parseRoute(namespace, host, destination))
                .isInstanceOf(RuleException.class)
                .hasMessageContaining("a route to another namespace is not supported");
    }

    @ParameterizedTest
    @CsvSource({
        "prod, reviews, reviews.prod.svc.corp.example",
        "prod, reviews, reviews.prod",
        "'', reviews, reviews.prod.svc.cluster.local",
        "mesh, reviews.prod.svc.cluster.local, reviews.prod.svc.cluster.local",
        "prod, reviews.example.com, reviews",
        "prod, reviews.com, reviews",
        "prod, reviews.com, reviews.com"
    })
    void acceptsRouteWithinOneNamespace(String namespace, String host, String destination) {
        assertThat(parseRoute(namespace, host, destination).policies()).containsOnlyKeys("reviews");
    }

    private static RuleDocument parseRoute(String namespace, String host, String destination) {
        return RuleDocument.parse("""
                apiVersion: networking.istio.io/v1
                kind: VirtualService
                metadata: {name: reviews, namespace: "%s"}
                spec: {hosts: [%s], http: [{route: [{destination: {host: %s}}]}]}
                """.formatted(namespace, host, destination), "reviews.yaml");
    }

    private static ServicePolicy userServicePolicy() {
        return Examples.policy(parseExample("istio/good/everything.yaml"), "user-service");
    }

    private static RuleDocument parseExample(String example) {
        return RuleDocument.parse(Examples.text(example), example, CallerIdentity.ofZone("eu-1a"));
    }
}
