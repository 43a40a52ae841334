package io.rollcall.mock.internal.store;

import static io.rollcall.mock.instance.RegisteredStatus.DRAINING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.mock.instance.RegisteredStatus;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.mock.instance.RejectedRequestException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class DrainedInstancesTest {
    private static final List<String> IDS = List.of("drained", "control");

    private final InstanceStore store = new StoreFixture().store;
    private final Random random = new Random(1);

    @Test
    void endsWithStatusOfInstanceThatWasNotDrained() {
        for (int round = 0; round < 500; round++) {
            RegisteredStatus initialStatus = randomStatus();
            IDS.forEach(id -> registerAs(id, initialStatus, 2));
            for (int step = 0; step < round % 4; step++) {
                store.drains().drain("orders", "drained");
                IDS.forEach(randomRequest());
                assertThat(statusOf("drained")).isEqualTo(DRAINING);
            }

            store.drains().resume("orders", "drained");

            assertThat(statusOf("drained")).as("round %d", round).isEqualTo(statusOf("control"));
        }
    }

    @Test
    void doesNotRenewLease() {
        StoreFixture fixture = new StoreFixture().withSweeper();
        fixture.register("orders", "dead");

        fixture.advance(Duration.ofSeconds(10));
        fixture.store.drains().drain("orders", "dead");
        fixture.advance(Duration.ofSeconds(10));
        fixture.store.drains().resume("orders", "dead");

        assertThat(fixture.store.leases("orders")).containsExactly(new LeaseInfo("dead", 20_000, 10_000, false));
        fixture.advance(Duration.ofSeconds(10));
        assertThat(fixture.ids("orders")).isEmpty();
    }

    @Test
    void keepsOverdueInstanceSuspectUntilItsNextHeartbeat() {
        StoreFixture fixture = new StoreFixture().withSweeper();
        RegistrationRequest.Builder registration = StoreFixture.instance("orders", "late");
        LeaseTerms.entries(Duration.ofSeconds(15), Duration.ofSeconds(15)).forEach(registration::metadata);
        fixture.store.register(registration.build());
        fixture.advance(Duration.ofSeconds(20));

        fixture.store.drains().drain("orders", "late");
        fixture.advance(Duration.ofSeconds(1));
        assertThat(fixture.store.snapshot("orders").suspects()).containsExactly("late");

        fixture.heartbeat("orders", "late");
        assertThat(fixture.store.snapshot("orders").suspects()).isEmpty();
    }

    private Consumer<String> randomRequest() {
        RegisteredStatus status = randomStatus();
        List<Consumer<String>> requests = List.of(
                id -> store.heartbeat("orders", id, status, 2),
                id -> store.heartbeat("orders", id, null, 2),
                id -> store.heartbeat("orders", id, status, 1),
                id -> store.update("orders", id, instance -> instance.withTimestamp(1)),
                id -> registerAs(id, status, 2),
                id -> assertThatThrownBy(() -> registerAs(id, status, 1)).isInstanceOf(RejectedRequestException.class),
                id -> {
                    store.deregister("orders", id, 2, Origin.CLIENT);
                    registerAs(id, status, 2);
                });
        return requests.get(random.nextInt(requests.size()));
    }

    private RegisteredStatus randomStatus() {
        return RegisteredStatus.values()[random.nextInt(RegisteredStatus.values().length)];
    }

    private void registerAs(String id, RegisteredStatus status, long generation) {
        store.register(StoreFixture.instance("orders", id)
                .status(status)
                .generation(generation)
                .build());
    }

    private RegisteredStatus statusOf(String id) {
        return store.find("orders", id).orElseThrow().status();
    }
}
