package io.rollcall.loadbalancer;

import static io.rollcall.testing.process.GarbageCollection.awaitCollection;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Balancers;
import io.rollcall.Fleet;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.strategy.Strategies;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.model.ServiceSnapshot;
import io.rollcall.model.ServiceSnapshot.Source;
import io.rollcall.time.VirtualTime;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class UpdateTest {
    private static final RequestContext ANY = RequestContext.empty();
    private static final ServiceInstance INSTANCE = Fleet.instance("one").build();

    static Iterable<String> strategies() {
        return Strategies.names();
    }

    /** Completes a 7 ms call, starts another call, applies the change, and returns the instance's statistics. */
    private static String statsAfter(UnaryOperator<ServiceInstance.Builder> change) {
        VirtualTime time = new VirtualTime();
        LoadBalancer balancer = Balancers.of(Strategies.peakEwma(), List.of(INSTANCE), time);
        Selection call = balancer.select(ANY);
        time.advance(Duration.ofMillis(7));
        call.succeeded();
        balancer.select(ANY);
        balancer.update(List.of(change.apply(INSTANCE.toBuilder()).build()));
        return balancer.explain(ANY).candidates().get(0).stats();
    }

    @Test
    void keepsStatisticsWhenMetadataChanges() {
        assertThat(statsAfter(b -> b.metadata("build", "2"))).isEqualTo("cost 14.0 ms, 1 in flight");
        assertThat(statsAfter(b -> b.weight(7))).isEqualTo("cost 14.0 ms, 1 in flight");
    }

    @Test
    void resetsStatisticsForNewProcessOrAddress() {
        assertThat(statsAfter(b -> b.generation(2))).isEqualTo("cost unknown, 0 in flight");
        assertThat(statsAfter(b -> b.port(9090))).isEqualTo("cost unknown, 0 in flight");
        assertThat(statsAfter(b -> b.host("elsewhere"))).isEqualTo("cost unknown, 0 in flight");
    }

    @Test
    void callsNewAddressAfterRestart() {
        LoadBalancer balancer = Balancers.of(ServicePolicy.builder(), List.of(INSTANCE));
        ServiceInstance restartedInstance =
                INSTANCE.toBuilder().port(9090).generation(2).build();
        balancer.update(List.of(restartedInstance));

        assertThat(balancer.choose()).isEqualTo(restartedInstance);
    }

    @Test
    void exposesChangedMetadata() {
        LoadBalancer balancer = Balancers.of(ServicePolicy.builder(), List.of(INSTANCE));
        balancer.update(List.of(INSTANCE.toBuilder().metadata("tag", "new").build()));

        assertThat(balancer.choose().metadata("tag")).isEqualTo("new");
    }

    @Test
    void unchangedSnapshotOnlyConfirmsInstances() {
        VirtualTime time = new VirtualTime();
        LoadBalancer balancer = Balancers.of(Strategies.roundRobin(), List.of(INSTANCE), time);
        balancer.update(ServiceSnapshot.of(Fleet.SERVICE, 8, List.of(INSTANCE), Source.PULL, time));

        assertThat(balancer.snapshot().revision()).isEqualTo(8);
        assertThat(balancer.snapshot().source()).isEqualTo(Source.PULL);
        assertThat(balancer.choose()).isEqualTo(INSTANCE);
    }

    @Test
    void toleratesOutcomeForRemovedInstance() {
        LoadBalancer balancer = Balancers.of(Strategies.peakEwma(), List.of(INSTANCE));
        Selection call = balancer.select(ANY);
        balancer.update(Fleet.of(2));
        call.failed();

        assertThat(call.instance()).isEqualTo(INSTANCE);
        assertThat(balancer.explain(ANY).candidates()).allMatch(c -> c.stats().equals("cost unknown, 0 in flight"));
    }

    /** Fault: Memory use grows with every instance that the client has ever seen. */
    @ParameterizedTest
    @MethodSource("strategies")
    @Tag("extended")
    void retainsNoStateOfRemovedInstances(String strategy) {
        LoadBalancer balancer = Balancers.of(Strategies.named(strategy), List.of());
        List<WeakReference<ServiceInstance>> removedInstances = new ArrayList<>();
        for (int generation = 0; generation < 100; generation++) {
            String prefix = "g" + generation + "-";
            List<ServiceInstance> fleet = IntStream.range(0, 100)
                    .mapToObj(i -> Fleet.instance(prefix + i).build())
                    .toList();
            balancer.update(fleet);
            balancer.select(ANY).succeeded();
            fleet.forEach(instance -> removedInstances.add(new WeakReference<>(instance)));
        }
        balancer.update(List.of(INSTANCE));

        awaitCollection(removedInstances);
        assertThat(balancer.choose()).isEqualTo(INSTANCE);
    }
}
