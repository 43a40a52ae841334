package io.rollcall.internal.lease;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.RegistryException.Kind;
import io.rollcall.testing.ScriptedRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class EndedRegistrationsTest extends RegistrarFixture {

    private void closeDuringOutage(ServiceInstance... instances) {
        closeDuringOutage(LeaseLoop::closeAsync, instances);
    }

    private void closeDuringOutage(Consumer<LeaseLoop> close, ServiceInstance... instances) {
        registry.setLease(Duration.ofHours(1), ofSeconds(5));
        List<LeaseLoop> loops = Stream.of(instances).map(this::register).toList();
        time.advance(ofSeconds(1));
        registry.failWith(Kind.UNAVAILABLE);
        loops.forEach(close);
        time.advance(ofSeconds(7));
    }

    private int countRequestsInOneMinute() {
        int initialRequests = registry.requests().size();
        time.advance(ofMinutes(1));
        return registry.requests().size() - initialRequests;
    }

    @Test
    void removesClosedInstanceAfterOutage() {
        closeDuringOutage(orders(), orders().toBuilder().id("o-2").build());
        assertThat(countRequestsInOneMinute()).as("one attempt per heartbeat").isBetween(11, 13);

        registry.heal();
        time.advance(ofSeconds(11));

        assertThat(registry.registered()).isEmpty();
        assertThat(registry.released()).hasSize(2);
        assertThat(countRequestsInOneMinute()).isZero();
    }

    @Test
    void keepsInstanceThatIsRegisteredAgainWithTheSameGeneration() {
        ServiceInstance instance = orders().toBuilder().generation(7).build();
        closeDuringOutage(instance);
        registry.heal();
        int initialRequests = registry.requests().size();

        register(instance);
        time.advance(ofMinutes(1));

        assertThat(registry.requestKinds().stream().skip(initialRequests))
                .doesNotContain(ScriptedRegistry.RequestKind.DEREGISTER);
    }

    @Test
    void removesInstanceThatWasCopiedFromAnEarlierRegistration() {
        closeDuringOutage(registrar.fillDefaults(orders()).instance());

        registry.heal();
        time.advance(ofSeconds(11));

        assertThat(registry.registered()).isEmpty();
    }

    @Test
    void leavesForwardedInstanceToTheRelay() {
        closeDuringOutage(LeaseLoop::closeWithoutLateRemoval, orders());

        assertThat(countRequestsInOneMinute()).isZero();
        assertThat(registry.released()).hasSize(1);
    }

    @Test
    void relayCanRemoveForwardedInstanceLater() {
        List<LeaseLoop> loops = new ArrayList<>();
        closeDuringOutage(loops::add, orders());
        loops.get(0).abandon();
        registry.heal();

        loops.get(0).removeAgain();

        assertThat(registry.registered()).isEmpty();
    }

    @Test
    void stopsAfterRejection() {
        closeDuringOutage(orders());
        registry.failWith(Kind.UNAUTHORIZED);

        assertThat(countRequestsInOneMinute()).isOne();
    }

    @Test
    void stopsWhenRegistrarIsClosed() {
        closeDuringOutage(orders());
        registrar.close();

        assertThat(countRequestsInOneMinute()).isZero();
    }

    @Test
    void releasesAbandonedInstanceAfterItsLastRequest() {
        LeaseLoop loop = register(orders());
        time.advance(ofSeconds(1));
        List<ServiceInstance> earlyReleases = new ArrayList<>();
        registry.beforeRequest(request -> {
            loop.abandon();
            earlyReleases.addAll(registry.released());
        });

        assertThat(countRequestsInOneMinute()).isOne();
        assertThat(earlyReleases).isEmpty();
        assertThat(registry.released()).containsExactly(loop.instance());
    }
}
