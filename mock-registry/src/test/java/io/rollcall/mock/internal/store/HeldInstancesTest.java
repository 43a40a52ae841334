package io.rollcall.mock.internal.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.mock.instance.RejectedRequestException;
import io.rollcall.mock.internal.relay.LeasedInstance;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests held instances and instances that a relay registers. */
class HeldInstancesTest {
    private static final Duration TTL = Duration.ofSeconds(30);

    private final StoreFixture fixture = new StoreFixture().withSweeper();
    private final InstanceStore store = fixture.store;

    private static RegistrationRequest request(String id, long generation) {
        return StoreFixture.instance("users", id).generation(generation).build();
    }

    private static RegisteredInstance held(String id, long generation) {
        return request(id, generation).instance();
    }

    private List<Long> generations() {
        return store.snapshot("users").instances().stream()
                .map(RegisteredInstance::generation)
                .toList();
    }

    @Test
    void heldInstancesStayWithoutHeartbeatsUntilTheyAreReplaced() {
        store.hold("users", List.of(held("a", 1), held("b", 1)));
        fixture.advance(TTL.multipliedBy(100));
        assertThat(fixture.ids("users")).containsExactly("a", "b");
        assertThat(store.leasedInstances("users")).isEmpty();

        store.hold("users", List.of(held("b", 1)));

        assertThat(fixture.ids("users")).containsExactly("b");
        assertThat(store.instances()).isEqualTo(1);
    }

    @Test
    void serviceIsUnknownUntilInstancesAreHeld() {
        store.hold("users", null);
        assertThat(store.isAwaited("users")).isTrue();
        assertThat(store.revision("users")).isNegative();

        store.hold("users", List.of());

        assertThat(store.isAwaited("users")).isFalse();
        assertThat(store.revision("users")).isPositive();
        assertThat(fixture.changes).containsExactly("users");
    }

    @Test
    void remembersDeparturesTemporarily() {
        store.hold("users", null);
        fixture.register("users", "a");
        assertThat(store.isAwaited("users")).isFalse();

        fixture.remove("users", "a");

        assertThat(store.isAwaited("users")).isFalse();
        fixture.advance(TTL.multipliedBy(3));
        assertThat(store.isAwaited("users")).isTrue();
    }

    @Test
    void holdingTheSameInstancesIsNoChange() {
        store.hold("users", List.of(held("a", 1)));
        long revision = store.revision();

        store.hold("users", List.of(held("a", 1)));
        store.hold("unknown", List.of());

        assertThat(store.revision()).isEqualTo(revision);
        assertThat(store.entryCount()).isEqualTo(1);
    }

    @Test
    void registeredInstancePrevailsOverAHeldOneOfItsGeneration() {
        store.hold("users", List.of(held("a", 2)));
        assertThat(fixture.heartbeat("users", "a")).isEqualTo(UpdateResult.UNKNOWN);

        store.register(request("a", 2));
        store.hold("users", List.of());

        assertThat(fixture.ids("users")).containsExactly("a");
    }

    @Test
    void higherGenerationPrevails() {
        store.register(request("a", 2));
        store.hold("users", List.of(held("a", 1)));
        assertThat(generations()).containsExactly(2L);

        store.hold("users", List.of(held("a", 3)));

        assertThat(generations()).containsExactly(3L);
        assertThatThrownBy(() -> store.register(request("a", 2))).isInstanceOf(RejectedRequestException.class);
    }

    @Test
    void relayCannotRemoveDirectlyRegisteredInstance() {
        store.register(request("a", 1));
        store.register(request("b", 1), Origin.RELAY);

        store.deregister("users", "a", 1, Origin.RELAY);
        store.deregister("users", "b", 1, Origin.RELAY);

        assertThat(fixture.ids("users")).containsExactly("a");
    }

    @Test
    void tracksDirectHeartbeatsForOneTtl() {
        store.register(request("a", 1), Origin.RELAY);
        assertThat(store.leasedInstances("users")).noneMatch(LeasedInstance::contactedDirectly);
        fixture.changes.clear();

        fixture.heartbeat("users", "a");
        assertThat(store.leasedInstances("users")).allMatch(LeasedInstance::contactedDirectly);
        assertThat(fixture.changes).containsExactly("users");

        for (int i = 0; i < 3; i++) {
            fixture.advance(TTL.dividedBy(3));
            store.heartbeat("users", "a", null, 1, Origin.RELAY);
        }
        assertThat(store.leasedInstances("users")).hasSize(1).noneMatch(LeasedInstance::contactedDirectly);
    }
}
