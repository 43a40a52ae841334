package io.rollcall.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.Balancers;
import io.rollcall.Fleet;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the retries of a request whose instance was chosen earlier, and therefore has no record of its destination. */
class ChosenInstanceTest {
    private static final List<ServiceInstance> FLEET = IntStream.range(0, 6)
            .mapToObj(i -> Fleet.instance("i" + i).version(i / 2 + 1 + ".0.0").build())
            .toList();
    private static final ServiceInstance CANARY = FLEET.get(2);
    private static final Route SPLIT =
            Route.split().add(70, Subset.version("1.x")).add(30, Subset.version("2.x"));

    static List<Route> routes() {
        return List.of(
                SPLIT.strict(),
                SPLIT.orElse(Subset.version("3.x")).strict(),
                SPLIT.stickyBy("user"),
                SPLIT.stickyBy("user").strict());
    }

    @ParameterizedTest
    @MethodSource("routes")
    void triesSameVersionsAsSelectedInstance(Route route) {
        LoadBalancer balancer = createBalancer(route);
        for (int i = 0; i < 40; i++) {
            RequestContext request = i % 2 == 0 ? RequestContext.of("user", "u" + i) : RequestContext.keyed("u" + i);
            Selection selection = balancer.select(request);

            assertThat(listTriedVersions(
                            balancer.select(request, selection.instance()).orElseThrow()))
                    .isEqualTo(listTriedVersions(selection));
        }
    }

    @Test
    void retriesInHeaviestDestinationIfSplitIsLenientOrAmbiguous() {
        Route overlappingSplit = SPLIT.add(1, Subset.all()).strict();
        for (Route route : List.of(SPLIT, SPLIT.stickyBy("user"), overlappingSplit)) {
            Selection selection =
                    createBalancer(route).select(RequestContext.empty(), CANARY).orElseThrow();

            assertThat(listTriedVersions(selection)).startsWith("2.0.0", "1.0.0");
        }
    }

    @Test
    void confinesStickyKeyToStrictDestinationWithoutInstances() {
        LoadBalancer balancer = createBalancer(SPLIT.stickyBy("user").strict());
        RequestContext request =
                RequestContext.keyed("k" + Balancers.owners(balancer, 100).indexOf(CANARY.id()));

        balancer.update(FLEET.subList(0, 2));

        assertThat(balancer.choose(request, instance -> false)).isEmpty();
    }

    @Test
    void choosesAgainOnlyInStrictDestination() {
        LoadBalancer balancer = createBalancer(SPLIT.strict());
        for (int i = 0; i < 10; i++) {
            assertThat(balancer.chooseAgain(RequestContext.empty(), CANARY).version())
                    .isEqualTo("2.0.0");
        }

        balancer.update(FLEET.subList(0, 2));

        assertThatThrownBy(() -> balancer.chooseAgain(RequestContext.empty(), CANARY))
                .isInstanceOf(NoInstanceException.class)
                .hasMessageContaining("2.x");
    }

    @Test
    void findsNoPeersOutsideStrictDestination() {
        LoadBalancer balancer = createBalancer(SPLIT.strict());

        assertThat(balancer.peersOf(RequestContext.empty(), CANARY, CANARY))
                .containsExactlyInAnyOrderElementsOf(FLEET.subList(2, 4));
        assertThat(balancer.peersOf(RequestContext.empty(), CANARY, FLEET.get(0)))
                .isEmpty();
    }

    private static LoadBalancer createBalancer(Route route) {
        return Balancers.of(ServicePolicy.builder().route(route), FLEET);
    }

    private static List<String> listTriedVersions(Selection firstAttempt) {
        List<String> versions = new ArrayList<>();
        for (Selection attempt = firstAttempt;
                attempt != null;
                attempt = attempt.next().orElse(null)) {
            versions.add(String.valueOf(attempt.instance().version()));
            attempt.abandon();
        }
        return versions;
    }
}
