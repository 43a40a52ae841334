package io.rollcall.loadbalancer.internal.plan;

import static java.util.Comparator.comparing;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import io.rollcall.Fleet;
import io.rollcall.loadbalancer.internal.concurrent.Callbacks;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.RequestMatch;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.model.ServiceInstance;
import io.rollcall.model.ServiceSnapshot;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class CompetitorsTest {
    private static final String ONE_GROUP = "a1 a2 b1 b2 c1 c2";
    private static final String BY_POOL = "a1 a2 | b1 b2 | c1 c2";
    private static final String A_APART = "a1 a2 | b1 b2 c1 c2";
    private static final String C_APART = "a1 a2 b1 b2 | c1 c2";

    static Stream<Arguments> policies() {
        Route.When reports = Route.when(RequestMatch.path().prefix("/reports"));
        Route toA = Route.to(pools("a"));
        Route hint = Route.to(Subset.metadata("pool").sameAs("x-pool"));
        Route halfServed = toA.add(1, pools("gone")).orElse(Subset.all());
        Subset shard = Subset.metadata("shard").sameAs("x-shard");
        Subset ranking = Subset.first("first pool", comparing(instance -> instance.metadata("pool")));
        return Stream.of(
                argumentSet("split", routes(toA.add(1, pools("b"))), BY_POOL),
                argumentSet("weight 0", routes(toA.add(0, Subset.all())), A_APART),
                argumentSet("final route", routes(reports.to(pools("b")), toA), BY_POOL),
                argumentSet("no final route", routes(reports.to(pools("b"))), ONE_GROUP),
                argumentSet("unreachable route", routes(toA, Route.to(Subset.all())), A_APART),
                argumentSet("empty final route", routes(reports.to(pools("b")), Route.to(pools("gone"))), ONE_GROUP),
                argumentSet("overlap", routes(reports.to(pools("a", "b")), toA), C_APART),
                argumentSet(
                        "chain of overlaps", routes(toA.add(1, pools("b", "c")).add(1, pools("a", "c"))), ONE_GROUP),
                argumentSet("unused fallback", routes(halfServed), A_APART),
                argumentSet("used fallback", routes(halfServed.strict()), ONE_GROUP),
                argumentSet("strict sameAs", routes(hint.strict()), BY_POOL),
                argumentSet("sameAs and a final route", routes(hint, toA), BY_POOL),
                argumentSet("sameAs alone", routes(hint), ONE_GROUP),
                argumentSet("preference", routes().prefer(pools("c")), C_APART),
                argumentSet("unmet preference", routes().prefer(pools("gone")), ONE_GROUP),
                argumentSet("ranks", routes().prefer(ranking), BY_POOL),
                argumentSet("shards", routes().require(shard), "a1 b1 c1 | a2 b2 c2"),
                argumentSet("routes in shards", routes(toA).require(shard), "a1 | b1 c1 | a2 | b2 c2"));
    }

    @ParameterizedTest
    @MethodSource("policies")
    void groupsInstancesThatGetTheSameFirstAttempts(ServicePolicy.Builder policy, String expectedGroups) {
        List<ServiceInstance> instances = Stream.of(ONE_GROUP.split(" "))
                .map(id -> Fleet.instance(id)
                        .metadata("pool", id.substring(0, 1))
                        .metadata("shard", id.substring(1))
                        .build())
                .toList();
        Callbacks callbacks = new Callbacks(Fleet.SERVICE, line -> {}, () -> false);
        PlanInputs inputs = PlanInputs.empty(ServiceSnapshot.of(Fleet.SERVICE, List.of()), policy.build(), callbacks)
                .withSnapshot(ServiceSnapshot.of(Fleet.SERVICE, instances), 0);

        String groups = Competitors.group(inputs).stream()
                .map(group ->
                        group.stream().map(member -> member.instance().id()).collect(joining(" ")))
                .collect(joining(" | "));

        assertThat(groups).isEqualTo(expectedGroups);
    }

    private static Subset pools(String... names) {
        return Subset.metadata("pool").in(names);
    }

    private static ServicePolicy.Builder routes(Route... routes) {
        ServicePolicy.Builder policy = ServicePolicy.builder();
        Stream.of(routes).forEach(policy::route);
        return policy;
    }
}
