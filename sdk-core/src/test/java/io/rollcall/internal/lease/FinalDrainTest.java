package io.rollcall.internal.lease;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration.State;
import io.rollcall.registry.RegistryException.Kind;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a drain delay that starts before the registration closes. */
class FinalDrainTest extends RegistrarFixture {
    enum Situation {
        UP,
        DOWN,
        DRAINING,
        DEAD_REGISTRY,
        CLOSING_WITH_DEAD_REGISTRY,
        EXPIRED,
        NEVER_REGISTERED,
        ENDED
    }

    @ParameterizedTest
    @CsvSource({
        "UP, 1000",
        "DOWN, 1000",
        "DRAINING, 600",
        "DEAD_REGISTRY, 1000",
        "CLOSING_WITH_DEAD_REGISTRY, 600",
        "EXPIRED, 0",
        "NEVER_REGISTERED, 0",
        "ENDED, 0"
    })
    void endsAtSameTimeAsPlainClose(Situation situation, long expectedMillis) {
        RegistrarFixture control = new RegistrarFixture();
        LeaseLoop controlLoop = arrange(situation, control);
        LeaseLoop loop = arrange(situation, this);

        Duration delay = Duration.ofNanos(loop.startFinalDrain());
        time.advance(delay);

        assertThat(delay).hasMillis(expectedMillis);
        assertThat(closeAndGetTime(loop, this)).isEqualTo(closeAndGetTime(controlLoop, control));
        assertThat(loop.state()).isEqualTo(controlLoop.state());
    }

    private static LeaseLoop arrange(Situation situation, RegistrarFixture fixture) {
        if (situation == Situation.NEVER_REGISTERED) {
            fixture.registry.failWith(Kind.INVALID);
        }
        LeaseLoop loop = fixture.register(orders());
        switch (situation) {
            case UP, NEVER_REGISTERED -> {}
            case DOWN -> loop.setStatus(InstanceStatus.DOWN);
            case DRAINING -> loop.drain();
            case DEAD_REGISTRY, EXPIRED -> fixture.registry.failWith(Kind.UNAVAILABLE);
            case CLOSING_WITH_DEAD_REGISTRY -> {
                fixture.registry.failWith(Kind.UNAVAILABLE);
                loop.closeAsync();
            }
            case ENDED -> loop.abandon();
        }
        fixture.time.advance(situation == Situation.EXPIRED ? ofSeconds(60) : ofMillis(400));
        return loop;
    }

    private static Duration closeAndGetTime(LeaseLoop loop, RegistrarFixture fixture) {
        loop.closeAsync();
        fixture.time.runDue();
        while (!loop.state().isTerminal()) {
            fixture.time.advance(ofMillis(100));
        }
        return fixture.time.elapsed();
    }

    @ParameterizedTest
    @CsvSource({"STARTING, 0", "STARTING DOWN, 0", "STARTING DRAINING, 0", "STARTING UP, 1000", "UP STARTING, 1000"})
    void waitsOnlyIfInstanceHasBeenUp(String history, long expectedMillis) {
        List<InstanceStatus> statuses =
                Stream.of(history.split(" ")).map(InstanceStatus::valueOf).toList();
        LeaseLoop loop = register(orders().toBuilder().status(statuses.get(0)).build());
        statuses.forEach(loop::setStatus);

        assertThat(Duration.ofNanos(loop.startFinalDrain())).hasMillis(expectedMillis);
        assertThat(closeAndGetTime(loop, this)).hasMillis(expectedMillis);
        assertThat(registry.registered()).isEmpty();
    }

    @Test
    void waitsIfRegistryMayHaveStoredStatusUp() {
        LeaseLoop loop = register(startingOrders());
        registry.failWith(Kind.TIMEOUT);
        loop.setStatus(InstanceStatus.UP);

        assertThat(Duration.ofNanos(loop.startFinalDrain())).hasSeconds(1);
    }

    @Test
    void plainCloseWaitsForStartingInstance() {
        assertThat(closeAndGetTime(register(startingOrders()), this)).hasSeconds(1);
    }

    @Test
    void removesEntryThatWasTakenOverFromCrashedProcess() {
        registry.putEntry(orders().toBuilder().generation(1).build());
        LeaseLoop loop = register(startingOrders());
        assertThat(registry.registered()).extracting(ServiceInstance::status).containsExactly(InstanceStatus.STARTING);

        assertThat(loop.startFinalDrain()).isZero();

        assertThat(closeAndGetTime(loop, this)).isZero();
        assertThat(registry.registered()).isEmpty();
    }

    private static ServiceInstance startingOrders() {
        return orders().toBuilder().status(InstanceStatus.STARTING).build();
    }

    @Test
    void acceptsUpdatesButStaysDraining() {
        LeaseLoop loop = register(orders());

        loop.startFinalDrain();
        assertThat(registry.registered()).extracting(ServiceInstance::status).containsExactly(InstanceStatus.DRAINING);
        time.advance(ofSeconds(100));
        loop.update(instance -> instance.weight(7).status(InstanceStatus.UP));

        assertThat(registry.registered())
                .singleElement()
                .returns(7, ServiceInstance::weight)
                .returns(InstanceStatus.DRAINING, ServiceInstance::status);
    }

    @Test
    void staysDownIfReturnToUpIsPrevented() {
        LeaseLoop loop = register(orders());
        loop.setStatus(InstanceStatus.DOWN);

        loop.preventReturnToUp();
        loop.setStatus(InstanceStatus.UP);

        assertThat(registry.registered()).extracting(ServiceInstance::status).containsExactly(InstanceStatus.DOWN);
    }

    @Test
    void neverBecomesUpIfRegistryReturns() {
        registry.failWith(Kind.UNAVAILABLE);
        LeaseLoop loop = register(orders());

        assertThat(loop.startFinalDrain()).isZero();
        assertThat(registry.requests()).hasSize(1);
        registry.heal();
        loop.update(instance -> instance.weight(7).status(InstanceStatus.UP));

        assertThat(registry.registered()).extracting(ServiceInstance::status).containsExactly(InstanceStatus.DRAINING);
        loop.closeAsync();
        time.runDue();
        assertThat(loop.state()).isEqualTo(State.CLOSED);
    }

    @Test
    void doesNotWaitIfFirstRequestHangs() {
        ioExecutor = task -> {};

        assertThat(register(orders()).startFinalDrain()).isZero();
    }

    @Test
    void addsNoEntryIfSuccessorTakesAddress() {
        ServiceInstance instance =
                ServiceInstance.named("orders").host("router").port(8080).build();
        ServiceInstance successor =
                instance.toBuilder().generation(Long.MAX_VALUE).build();

        register(instance).startFinalDrain();
        registry.putEntry(successor);
        time.advance(ofSeconds(11));

        assertThat(registry.registered()).containsExactly(successor);
    }
}
