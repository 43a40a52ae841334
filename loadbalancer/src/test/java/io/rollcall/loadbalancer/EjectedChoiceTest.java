package io.rollcall.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Balancers;
import io.rollcall.Fleet;
import io.rollcall.Seeds;
import io.rollcall.Seeds.Generator;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.Metadata;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/** Compares the choice of an ejected instance with the choices of a balancer that has ejected no instance. */
class EjectedChoiceTest {
    private static final Route SPLIT =
            Route.split().add(70, Subset.version("1.x")).add(30, Subset.version("2.x"));
    private static final List<ServicePolicy> POLICIES = List.of(
            ServicePolicy.defaults(),
            ServicePolicy.builder().route(SPLIT).build(),
            ServicePolicy.builder().route(SPLIT.strict()).build(),
            ServicePolicy.builder().route(SPLIT.stickyBy("tenant").strict()).build(),
            ServicePolicy.builder()
                    .route(SPLIT.orElse(Subset.version("3.x")).strict())
                    .build(),
            ServicePolicy.builder().require(Subset.version("2.x")).build(),
            ServicePolicy.builder()
                    .require(Subset.metadata("shard").sameAs("tenant"))
                    .build(),
            ServicePolicy.builder().prefer(Subset.version("1.x")).build(),
            ServicePolicy.builder().laneHeader("tenant").build());

    @Seeds(300)
    void choosesEjectedInstancesThatRequestCouldOtherwiseReach(Generator generator) {
        ServicePolicy policy = POLICIES.get(generator.between(0, POLICIES.size() - 1));
        List<ServiceInstance> fleet = createFleet(generator, policy.laneHeader() != null);
        LoadBalancer balancer = Balancers.of(policy.toBuilder(), fleet);
        LoadBalancer healthyBalancer = Balancers.of(policy.toBuilder(), fleet);
        Set<ServiceInstance> ejectedInstances = new HashSet<>();
        for (ServiceInstance instance : fleet.subList(fleet.size() / 2, fleet.size())) {
            Optional<Selection> selection = balancer.select(RequestContext.empty(), instance);
            switch (generator.between(0, 2)) {
                case 0 -> {
                    selection.ifPresent(call -> call.eject("test"));
                    ejectedInstances.add(instance);
                }
                case 1 -> selection.ifPresent(call -> call.complete(Outcome.UNREACHABLE));
                default -> {}
            }
        }
        RequestContext request = RequestContext.of("tenant", generator.nextBoolean() ? "a" : "b");
        ServiceInstance firstChoice = balancer.choose(request);

        Set<ServiceInstance> expectedInstances =
                chooseAll(isExcluded -> healthyBalancer.chooseOther(request, firstChoice, isExcluded));
        expectedInstances.retainAll(ejectedInstances);
        Set<ServiceInstance> pooledInstances =
                chooseAll(isExcluded -> balancer.chooseOther(request, firstChoice, isExcluded));
        assertThat(chooseAll(isExcluded ->
                        balancer.chooseLeftOut(request, firstChoice, isExcluded.or(pooledInstances::contains))))
                .as("%s", policy)
                .isEqualTo(expectedInstances);
    }

    /** Both halves have each combination of metadata. The first half stays healthy. */
    private static List<ServiceInstance> createFleet(Generator generator, boolean hasLanes) {
        List<ServiceInstance> fleet = new ArrayList<>();
        for (int i = 0; i < 24; i++) {
            ServiceInstance.Builder instance =
                    Fleet.instance("i" + i).version(i % 3 + 1 + ".0.0").metadata("shard", i % 2 == 0 ? "a" : "b");
            if (hasLanes && i % 4 == 0) {
                instance.metadata(Metadata.LANE, "a");
            }
            if (i >= 12 && generator.between(0, 4) == 0) {
                instance.status(InstanceStatus.DRAINING);
            }
            fleet.add(instance.build());
        }
        return fleet;
    }

    private static Set<ServiceInstance> chooseAll(
            Function<Predicate<ServiceInstance>, Optional<ServiceInstance>> chooser) {
        Set<ServiceInstance> instances = new HashSet<>();
        Optional<ServiceInstance> choice = chooser.apply(instances::contains);
        while (choice.isPresent() && instances.add(choice.get())) {
            choice = chooser.apply(instances::contains);
        }
        return instances;
    }
}
