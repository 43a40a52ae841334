package io.rollcall.loadbalancer;

import static java.util.Comparator.comparing;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.rollcall.Balancers;
import io.rollcall.Fleet;
import io.rollcall.Seeds;
import io.rollcall.loadbalancer.event.LoadBalancerListener;
import io.rollcall.loadbalancer.event.PanicEvent;
import io.rollcall.loadbalancer.policy.InstancesPerCaller;
import io.rollcall.loadbalancer.policy.Locality;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.RequestMatch;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.loadbalancer.strategy.Strategies;
import io.rollcall.loadbalancer.strategy.Strategy;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.random.Randomness;
import io.rollcall.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@code require} with a {@code sameAs} condition, which gives each request its own set of instances. */
class RequirePerRequestTest {
    private static final RequestContext.Attributes ACME = RequestContext.of("x-tenant", "acme");
    private static final RequestContext.Attributes GLOBEX = RequestContext.of("x-tenant", "globex");
    private static final List<ServiceInstance> FLEET = List.of(
            instance("a1").version("1.0.0").build(),
            instance("a2").version("2.0.0").build(),
            instance("b1").version("1.0.0").build(),
            instance("b2").version("2.0.0").build());

    private final Map<String, String> shards = new HashMap<>(Map.of("acme", "a", "globex", "b", "initech", "c"));
    private final Subset tenantShard = Subset.metadata("shard").sameAs("x-tenant", shards::get);
    private final ServicePolicy.Builder policy = ServicePolicy.builder().require(tenantShard);

    private static ServiceInstance.Builder instance(String id) {
        return Fleet.instance(id).metadata("shard", id.substring(0, 1));
    }

    /** In any state, a request can reach the same instances as if the policy required the request's shard. */
    @Seeds(60)
    void noAttemptLeavesRestriction(Seeds.Generator random) {
        List<ServiceInstance> fleet = createFleet(random);
        ServicePolicy base = createPolicy(random);
        VirtualTime time = new VirtualTime();
        LoadBalancer balancer = Balancers.of(base.toBuilder().require(tenantShard), fleet, time);
        LoadBalancer fixed =
                Balancers.of(base.toBuilder().require(Subset.metadata("shard").is("a")), fleet);
        RequestContext sample = createRequest(random, "acme");
        assertThat(balancer.eligibleInstances(sample)).isEqualTo(fixed.eligibleInstances(sample));

        Outcome[] outcomes = Outcome.values();
        for (int call = 0; call < 50; call++) {
            String tenant = List.of("acme", "globex", "initech", "unknown").get(random.between(0, 3));
            RequestContext request = createRequest(random, tenant);
            Optional<Selection> attempt = trySelect(balancer, request);
            while (attempt.isPresent()) {
                Selection selection = attempt.get();
                assertThat(selection.instance().metadata("shard")).isNotNull().isEqualTo(shards.get(tenant));
                time.advance(Duration.ofMillis(random.between(1, 100)));
                selection.complete(
                        outcomes[Math.floorMod(selection.instance().id().hashCode() + call / 30, outcomes.length)]);
                attempt = random.nextBoolean() ? selection.next() : selection.nextInLane();
            }
            if (call % 20 == 19) {
                balancer.update(createFleet(random));
            }
        }
    }

    private static Optional<Selection> trySelect(LoadBalancer balancer, RequestContext request) {
        try {
            return Optional.of(balancer.select(request));
        } catch (NoInstanceException e) {
            return Optional.empty();
        }
    }

    private static List<ServiceInstance> createFleet(Seeds.Generator random) {
        List<ServiceInstance> fleet = new ArrayList<>();
        for (int i = random.between(2, 15); i > 0; i--) {
            ServiceInstance.Builder instance = Fleet.instance("i" + i)
                    .version(random.between(1, 3) + ".0.0")
                    .zone("z" + random.between(0, 1))
                    .status(random.between(0, 7) == 0 ? InstanceStatus.DRAINING : InstanceStatus.UP);
            if (random.between(0, 9) > 0) {
                instance.metadata("shard", List.of("a", "b", "c").get(random.between(0, 2)));
            }
            fleet.add((random.between(0, 5) == 0 ? instance.metadata("lane", "pr-1") : instance).build());
        }
        return fleet;
    }

    private static ServicePolicy createPolicy(Seeds.Generator random) {
        ServicePolicy.Builder policy = ServicePolicy.builder()
                .strategy(List.of("least-request", "round-robin", "rendezvous").get(random.between(0, 2)))
                .laneHeader(random.nextBoolean() ? "x-lane" : null)
                .locality(random.nextBoolean() ? Locality.auto("z0") : Locality.disabled())
                .instancesPerCaller(
                        random.nextBoolean() ? InstancesPerCaller.of(2, "me") : InstancesPerCaller.disabled())
                .prefer(
                        random.nextBoolean()
                                ? Subset.first("lowest id", comparing(ServiceInstance::id))
                                : Subset.all());
        for (int i = random.between(0, 2); i > 0; i--) {
            Route route = (random.nextBoolean()
                            ? Route.split()
                            : Route.when(RequestMatch.header("x-beta").is("1")).split())
                    .add(3, Subset.version(random.between(1, 3) + ".x"))
                    .add(random.between(0, 1), Subset.metadata("shard").is("b"));
            route = random.nextBoolean() ? route.orElse(Subset.all()) : route;
            policy.route(random.between(0, 2) == 0 ? route.strict() : route);
        }
        return policy.build();
    }

    private static RequestContext createRequest(Seeds.Generator random, String tenant) {
        return RequestContext.of("x-tenant", tenant)
                .and("x-beta", String.valueOf(random.between(0, 1)))
                .and("x-lane", random.nextBoolean() ? "pr-1" : "pr-2");
    }

    @Test
    void splitsExactlyInEachShardIfTenantsAlternate() {
        Route split = Route.split().add(1, Subset.version("1.x")).add(1, Subset.version("2.x"));
        LoadBalancer balancer = Balancers.of(policy.route(split), FLEET);

        Map<String, Integer> calls = new HashMap<>();
        for (int i = 0; i < 100; i++) {
            calls.merge(balancer.choose(i % 2 == 0 ? ACME : GLOBEX).id(), 1, Integer::sum);
        }

        assertThat(calls).isEqualTo(Map.of("a1", 25, "a2", 25, "b1", 25, "b2", 25));
    }

    @Test
    void followsTableWithoutUpdate() {
        LoadBalancer balancer = Balancers.of(policy, FLEET);
        Selection firstAttempt = balancer.select(ACME);

        shards.put("acme", "b");

        assertThat(balancer.choose(ACME).id()).startsWith("b");
        assertThat(firstAttempt.next().orElseThrow().instance().id()).startsWith("b");
    }

    @Test
    void appliesAllConditions() {
        policy.require(Subset.metadata("version").sameAs("x-version"));

        assertThat(Balancers.of(policy, FLEET).eligibleInstances(GLOBEX.and("x-version", "2.0.0")))
                .containsExactly(FLEET.get(3));
    }

    @Test
    void keepsCallsInShardWhoseInstancesAreAllEjected() {
        List<String> panics = new ArrayList<>();
        LoadBalancer balancer = LoadBalancer.builder(Fleet.SERVICE)
                .policy(policy.build())
                .listener(new LoadBalancerListener() {
                    @Override
                    public void onPanic(PanicEvent event) {
                        panics.add(event.destination());
                    }
                })
                .clock(new VirtualTime())
                .randomness(Randomness.seeded(1))
                .build();
        balancer.update(FLEET);

        balancer.select(ACME).complete(Outcome.CONNECTION_REFUSED);
        balancer.select(ACME).complete(Outcome.CONNECTION_REFUSED);

        assertThat(balancer.choose(ACME).id()).startsWith("a");
        assertThat(panics).containsOnly("any instance, shard a");
    }

    @Test
    void rejectsChosenInstanceOfAnotherShardButCountsOutcomeWithoutRequest() {
        LoadBalancer balancer = Balancers.of(policy, FLEET);

        assertThat(balancer.select(GLOBEX, FLEET.get(0))).isEmpty();
        assertThat(balancer.select(RequestContext.of("x-user", "ada"), FLEET.get(0)))
                .isEmpty();
        assertThat(balancer.select(ACME, FLEET.get(1))).isPresent();
        balancer.select(RequestContext.empty(), FLEET.get(0)).orElseThrow().complete(Outcome.CONNECTION_REFUSED);

        assertThat(balancer.eligibleInstances(ACME)).containsExactly(FLEET.get(1));
    }

    @Test
    void removesRelabeledDrainingInstanceOfLargeServiceBeforeNextTick() {
        List<ServiceInstance> fleet = new ArrayList<>(
                IntStream.range(0, 200).mapToObj(i -> instance("a" + i).build()).toList());
        LoadBalancer balancer = Balancers.of(policy, fleet);

        fleet.set(
                7,
                fleet.get(7).toBuilder()
                        .metadata("shard", "b")
                        .status(InstanceStatus.DRAINING)
                        .build());
        balancer.update(fleet);

        assertThat(balancer.eligibleInstances(ACME)).hasSize(199);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "x-user   | ada     | but the request has no x-tenant",
                "x-tenant | unknown | but the lookup returned null or failed",
                "x-tenant | initech | here c"
            })
    void failsAndExplainsRequestWithoutShard(String header, String value, String reason) {
        LoadBalancer balancer = Balancers.of(policy, FLEET);

        assertThatExceptionOfType(NoInstanceException.class)
                .isThrownBy(() -> balancer.choose(RequestContext.of(header, value)))
                .withMessageContaining("check the request's x-tenant")
                .withMessageContaining("shard looked up by x-tenant required, " + reason);
    }

    @Test
    void keepsVisitorsValueOutOfError() {
        LoadBalancer balancer = Balancers.of(
                ServicePolicy.builder().require(Subset.metadata("shard").sameAs("x-shard")), FLEET);

        assertThatExceptionOfType(NoInstanceException.class)
                .isThrownBy(() -> balancer.choose(RequestContext.of("x-shard", "from-visitor")))
                .withMessageContaining("no instance has the request's x-shard")
                .withMessageNotContaining("from-visitor");
    }

    @Test
    void explainsWhichInstancesAreLeftOut() {
        assertThat(Balancers.of(policy, FLEET).explain(ACME).toString())
                .containsPattern("shard looked up by x-tenant required, here a +4 → 2 +left out: b1, b2 shard b");
    }

    @Test
    void compilesPoolsOnlyForValuesOfInstances() {
        AtomicInteger compilations = new AtomicInteger();
        Strategy strategy = new Wrapper(Strategies.roundRobin(), compilations::incrementAndGet);
        LoadBalancer balancer = Balancers.of(
                ServicePolicy.builder()
                        .require(Subset.metadata("shard").sameAs("x-shard"))
                        .strategy(strategy),
                FLEET);

        IntStream.range(0, 20).forEach(i -> trySelect(balancer, RequestContext.of("x-shard", "visitor-" + i)));

        assertThat(compilations).hasValue(2);
    }
}
