package io.rollcall.spring.gatewayfilters;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.builder.SpringApplicationBuilder;

/** Compares a gateway that uses Rollcall's balancer with the same gateway that uses Spring's balancer. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class FiltersContract {
    private Instances instances;
    private Gateway spring;
    private Gateway rollcall;

    abstract SpringApplicationBuilder application();

    /** Returns the filters of the Gateway version on the class path. */
    abstract Set<String> builtInFilters();

    /** Returns why a filter has no route, by the filter's name. */
    abstract Map<String, String> excludedFilters();

    /** Returns the routes that each CI build compares. The nightly build compares all routes. */
    abstract List<String> mainRoutes();

    List<String> allRoutes() {
        return rollcall.routeNames();
    }

    @BeforeAll
    void start() throws IOException {
        instances = new Instances();
        spring = new Gateway(application(), instances, false);
        rollcall = new Gateway(application(), instances, true);
    }

    @AfterAll
    void stop() throws IOException {
        rollcall.close();
        spring.close();
        instances.close();
    }

    @ParameterizedTest
    @MethodSource("mainRoutes")
    void mainRouteWorksAsWithSpringsBalancer(String route) throws Exception {
        compare(route, RequestKind.GET, RequestKind.EMPTY_PUT, RequestKind.JSON_PUT);
    }

    @Tag("slow")
    @ParameterizedTest
    @MethodSource("allRoutes")
    void everyRouteWorksAsWithSpringsBalancer(String route) throws Exception {
        compare(route, RequestKind.values());
    }

    @Test
    void everyBuiltInFilterHasRouteOrIsExcluded() {
        List<String> testedFilters = allRoutes().stream()
                .flatMap(route -> Stream.of(route.split("\\W+")))
                .toList();

        assertThat(builtInFilters())
                .hasSizeGreaterThan(30)
                .filteredOn(filter -> !testedFilters.contains(filter))
                .isSubsetOf(excludedFilters().keySet());
    }

    @ParameterizedTest
    @CsvSource({
        "no filter, ALL_DEAD, 503, CONNECT_FAILED",
        "no filter, NO_INSTANCE, 503,",
        "no filter, ALL_RESET, 502, CONNECTION_LOST",
        "Retry for the client's exception, ALL_DEAD, 503, CONNECT_FAILED",
        "CircuitBreaker to /controller, ALL_DEAD, 200, CONNECT_FAILED"
    })
    void handlersFindFailedCall(String route, Situation situation, int status, @Nullable String reason)
            throws Exception {
        Visit visit = rollcall.visit(route, RequestKind.GET, situation).get(0);

        assertThat(visit.status()).isEqualTo(status);
        assertThat(visit.failureReason()).isEqualTo(reason);
    }

    private void compare(String route, RequestKind... kinds) throws Exception {
        List<Difference> differences = new ArrayList<>();
        for (RequestKind kind : kinds) {
            differences.addAll(new Comparison(route, kind).findDifferences(spring, rollcall));
        }
        differences.removeIf(AllowedDifference::isAllowed);
        assertThat(differences).isEmpty();
    }
}
