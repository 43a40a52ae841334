package io.rollcall.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Fleet;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.RequestMatch;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the warning and the explanation about a sticky key or hash key that requests lack. */
class MissingKeysTest {
    private static final String KEY = "user-id";
    private static final RequestContext ANONYMOUS = RequestContext.empty();
    private static final RequestContext USER = RequestContext.of(KEY, "7");
    private static final Route SPLIT =
            Route.split().add(90, Subset.version("1.x")).add(10, Subset.version("2.x"));
    private static final ServiceInstance STABLE =
            Fleet.instance("stable").version("1.4.0").build();
    private static final ServiceInstance CANARY =
            Fleet.instance("canary").version("2.0.0").build();

    private final List<String> warnings = new ArrayList<>();

    static Stream<Named<ServicePolicy.Builder>> policiesThatNeedKey() {
        return Stream.of(
                Named.of("sticky split", ServicePolicy.builder().route(SPLIT.stickyBy(KEY))),
                Named.of(
                        "hash strategy",
                        ServicePolicy.builder().strategy("rendezvous").hashKey(KEY)),
                Named.of(
                        "both",
                        ServicePolicy.builder()
                                .strategy("rendezvous")
                                .hashKey(KEY)
                                .route(SPLIT.stickyBy(KEY))));
    }

    static Stream<Named<ServicePolicy.Builder>> policiesThatIgnoreKey() {
        Route checkout = Route.when(RequestMatch.attribute(":path").is("/checkout"))
                .split()
                .add(90, Subset.version("1.x"))
                .add(10, Subset.version("2.x"));
        return Stream.of(
                Named.of("plain split", ServicePolicy.builder().route(SPLIT)),
                Named.of("strategy without hashing", ServicePolicy.builder().hashKey(KEY)),
                Named.of(
                        "sticky split for other requests",
                        ServicePolicy.builder().route(checkout.stickyBy(KEY))));
    }

    @ParameterizedTest
    @MethodSource("policiesThatNeedKey")
    void warnsOnceIfNoRequestHasKey(ServicePolicy.Builder policy) {
        LoadBalancer balancer = createBalancer(policy);
        sendRequests(balancer, ANONYMOUS, 40);
        assertThat(warnings).isEmpty();

        balancer.update(List.of(STABLE));
        sendRequests(balancer, ANONYMOUS, 60);
        assertThat(warnings).singleElement().asString().startsWith("users: ").contains(KEY, "Next: ");

        balancer.setPolicy(policy.timeout(Duration.ofSeconds(1)).build());
        sendRequests(balancer, ANONYMOUS, 200);
        assertThat(warnings).hasSize(1);
    }

    @ParameterizedTest
    @MethodSource("policiesThatNeedKey")
    void staysSilentIfOneRequestHasKey(ServicePolicy.Builder policy) {
        for (RequestContext request : List.of(USER, RequestContext.keyed("7"))) {
            LoadBalancer balancer = createBalancer(policy);
            sendRequests(balancer, ANONYMOUS, 40);
            sendRequests(balancer, request, 1);
            balancer.setPolicy(policy.timeout(Duration.ofSeconds(1)).build());
            sendRequests(balancer, ANONYMOUS, 200);
        }

        assertThat(warnings).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("policiesThatNeedKey")
    void explainsMissingKeyWithoutCountingRequest(ServicePolicy.Builder policy) {
        LoadBalancer balancer = createBalancer(policy);

        assertThat(balancer.explain(ANONYMOUS).toString()).contains("the request has no user-id", "not sticky");
        assertThat(balancer.explain(USER).toString()).doesNotContain("not sticky");

        sendRequests(balancer, ANONYMOUS, 100);
        assertThat(warnings).hasSize(1);
    }

    @ParameterizedTest
    @MethodSource("policiesThatIgnoreKey")
    void staysSilentIfRequestsNeedNoKey(ServicePolicy.Builder policy) {
        LoadBalancer balancer = createBalancer(policy);

        sendRequests(balancer, ANONYMOUS, 200);

        assertThat(warnings).isEmpty();
        assertThat(balancer.explain(ANONYMOUS).toString()).doesNotContain("not sticky");
    }

    @Test
    void warnsAboutHashKeyAlthoughRequestsHaveStickyKey() {
        LoadBalancer balancer = createBalancer(ServicePolicy.builder()
                .strategy("rendezvous")
                .hashKey("cookie.uid")
                .route(SPLIT.stickyBy(KEY)));

        sendRequests(balancer, USER, 100);

        assertThat(warnings).singleElement().asString().contains("cookie.uid");
    }

    @Test
    void warnsIfNewPolicyMisspellsKey() {
        LoadBalancer balancer = createBalancer(ServicePolicy.builder().route(SPLIT.stickyBy(KEY)));
        sendRequests(balancer, USER, 100);

        balancer.setPolicy(
                ServicePolicy.builder().route(SPLIT.stickyBy("userid")).build());
        sendRequests(balancer, USER, 100);

        assertThat(warnings).singleElement().asString().contains("userid");
    }

    private LoadBalancer createBalancer(ServicePolicy.Builder policy) {
        LoadBalancer balancer = LoadBalancer.builder(Fleet.SERVICE)
                .policy(policy.build())
                .clock(new VirtualTime())
                .warningLog(warnings::add)
                .build();
        balancer.update(List.of(STABLE, CANARY));
        return balancer;
    }

    private static void sendRequests(LoadBalancer balancer, RequestContext request, int count) {
        for (int i = 0; i < count; i++) {
            balancer.select(request).succeeded();
            balancer.tick();
        }
    }
}
