package io.rollcall.mock.internal.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegisteredStatus;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.mock.instance.RejectedRequestException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class InstanceStoreTest {
    private final StoreFixture fixture = new StoreFixture();
    private final InstanceStore store = fixture.store;

    @Test
    void everyChangeRaisesTheServicesRevision() {
        fixture.register("orders", "o-1");
        assertThat(store.revision("orders")).isEqualTo(1);
        fixture.beat("orders", "o-1", RegisteredStatus.DRAINING);
        assertThat(store.revision("orders")).isEqualTo(2);
        store.register(
                StoreFixture.instance("orders", "o-1").metadata("version", "2").build());
        assertThat(store.revision("orders")).isEqualTo(3);
        fixture.remove("orders", "o-1");
        assertThat(store.revision("orders")).isEqualTo(4);
        assertThat(store.snapshot("orders").revision()).isEqualTo(4);
        assertThat(fixture.changes).containsExactly("orders", "orders", "orders", "orders");
    }

    @Test
    @Tag("F20")
    void unrelatedChangesLeaveTheRevision() {
        fixture.register("orders", "o-1");
        Snapshot before = store.snapshot("orders");

        fixture.register("users", "u-1");
        fixture.remove("users", "u-1");

        assertThat(store.snapshot("orders")).isSameAs(before);
        assertThat(store.revision("users")).isEqualTo(3);
    }

    @Test
    void registeringTheSameAgainIsNoChange() {
        RegisteredInstance first = fixture.register("orders", "o-1");
        fixture.pass(Duration.ofSeconds(1));
        RegisteredInstance again = fixture.register("orders", "o-1");

        assertThat(again).isEqualTo(first);
        assertThat(store.revision("orders")).isEqualTo(1);
        assertThat(fixture.beat("orders", "o-1", RegisteredStatus.UP)).isEqualTo(UpdateResult.DONE);
        assertThat(store.revision("orders")).isEqualTo(1);
    }

    @Test
    @Tag("F27")
    void aChangeOfMetadataIsAChange() {
        fixture.register("orders", "o-1");
        store.register(
                StoreFixture.instance("orders", "o-1").metadata("zone", "eu-1a").build());

        assertThat(store.snapshot("orders").revision()).isEqualTo(2);
        assertThat(store.snapshot("orders").instances().get(0).metadata()).containsEntry("zone", "eu-1a");
    }

    @Test
    @Tag("F10")
    void olderGenerationCannotModifyInstance() {
        store.register(StoreFixture.instance("orders", "o-1").generation(2).build());

        assertThat(store.heartbeat("orders", "o-1", null, 1)).isEqualTo(UpdateResult.OLDER_GENERATION);
        assertThat(store.heartbeat("orders", "o-1", RegisteredStatus.DOWN, 1)).isEqualTo(UpdateResult.OLDER_GENERATION);
        assertThat(store.deregister("orders", "o-1", 1)).isEqualTo(UpdateResult.OLDER_GENERATION);
        assertThatThrownBy(() -> store.register(
                        StoreFixture.instance("orders", "o-1").generation(1).build()))
                .isInstanceOfSatisfying(
                        RejectedRequestException.class,
                        refused -> assertThat(refused.reason())
                                .isEqualTo(RejectedRequestException.Reason.OLDER_GENERATION));
        assertThat(store.revision("orders")).isEqualTo(1);
    }

    @Test
    void newerGenerationRemovesWhatItsPredecessorLeft() {
        store.register(StoreFixture.instance("orders", "o-1").generation(1).build());

        assertThat(store.heartbeat("orders", "o-1", null, 2)).isEqualTo(UpdateResult.UNKNOWN);
        assertThat(store.heartbeat("orders", "o-1", RegisteredStatus.DOWN, 2)).isEqualTo(UpdateResult.UNKNOWN);
        assertThat(store.deregister("orders", "o-1", 2)).isEqualTo(UpdateResult.DONE);
    }

    @Test
    void expiredNewerGenerationDoesNotBlockRegistration() {
        fixture.swept();
        store.register(StoreFixture.instance("orders", "o-1").generation(2).build());
        fixture.pass(Duration.ofSeconds(30));

        store.register(StoreFixture.instance("orders", "o-1").generation(1).build());

        assertThat(store.snapshot("orders").instances().get(0).generation()).isEqualTo(1);
    }

    @Test
    void oneGenerationHasOneRegistrationTime() {
        long first = fixture.register("orders", "o-1").timestamp();
        fixture.pass(Duration.ofSeconds(5));
        long changed = store.register(StoreFixture.instance("orders", "o-1")
                        .metadata("a", "b")
                        .build())
                .timestamp();
        long next = store.register(
                        StoreFixture.instance("orders", "o-1").generation(1).build())
                .timestamp();

        assertThat(changed).isEqualTo(first);
        assertThat(next).isEqualTo(first + 5_000);
    }

    @Test
    void enforcesInstanceLimit() {
        StoreFixture small = new StoreFixture(2).swept();
        small.register("orders", "o-1");
        small.register("users", "u-1");

        assertThatThrownBy(() -> small.register("carts", "c-1"))
                .isInstanceOf(RejectedRequestException.class)
                .hasMessage("instances: 2 are registered (expected: at most 2)");
        small.register("users", "u-1");
        small.pass(Duration.ofSeconds(31));
        small.register("carts", "c-1");

        assertThat(small.store.instances()).isEqualTo(1);
    }

    @Test
    @Tag("F38")
    void enforcesMemoryLimit() {
        StoreFixture small = new StoreFixture(new StoreLimits(1_000, 100_000, 1_000_000));
        int taken = 0;
        RejectedRequestException refused = null;
        while (refused == null) {
            try {
                small.store.register(large("orders", taken));
                taken++;
            } catch (RejectedRequestException full) {
                refused = full;
            }
        }

        assertThat(refused.reason()).isEqualTo(RejectedRequestException.Reason.FULL);
        assertThat(refused).hasMessageContaining("at most 100000 bytes");
        assertThat(taken).isBetween(3, 12);
        assertThat(small.store.bytes()).isBetween(80_000L, 100_000L);
        small.store.register(large("orders", 0));
        for (int i = 0; i < taken; i++) {
            small.remove("orders", "i-" + i);
        }
        assertThat(small.store.bytes()).isZero();
    }

    @Test
    @Tag("F42")
    void aServiceTakesNoMoreBytesThanItsMaximum() {
        StoreFixture small = new StoreFixture(new StoreLimits(1_000, 1_000_000, 50_000));
        for (int i = 0; i < 4; i++) {
            small.store.register(large("orders", i));
        }

        assertThatThrownBy(() -> small.store.register(large("orders", 4)))
                .isInstanceOf(RejectedRequestException.class)
                .hasMessage("serviceName: the list of orders is full (expected: at most 50000 bytes of instances)");
        small.store.register(large("users", 4));
        small.remove("orders", "i-0");
        small.store.register(large("orders", 4));
        assertThat(small.store.instances()).isEqualTo(5);
    }

    private static RegistrationRequest large(String service, int number) {
        RegistrationRequest.Builder large = StoreFixture.instance(service, "i-" + number);
        for (int entry = 0; entry < 10; entry++) {
            large.metadata("key-" + entry, "x".repeat(1_000));
        }
        return large.build();
    }

    @Test
    @Tag("F29")
    void forgetsServicesThatAreLongEmptyButTheirRevisionsNeverFall() {
        fixture.register("first", "f-1");
        fixture.remove("first", "f-1");
        long known = store.revision("first");
        fixture.register("stays", "s-1");

        for (int i = 0; i < 2 * Revisions.MAX_EMPTY; i++) {
            fixture.register("service-" + i, "x");
            fixture.remove("service-" + i, "x");
        }

        assertThat(store.rememberedServices()).isEqualTo(Revisions.MAX_EMPTY + 1);
        assertThat(store.revision("first")).isGreaterThanOrEqualTo(known);
        assertThat(store.snapshot("first").revision()).isGreaterThanOrEqualTo(known);
        fixture.register("first", "f-1");
        assertThat(store.revision("first")).isEqualTo(store.revision());
        assertThat(store.revision("stays")).isEqualTo(3);
    }

    @Test
    @Tag("F38")
    void departuresAreBounded() {
        int services = 1_000;
        for (int i = 0; i < 40 * services; i++) {
            String service = "service-" + i % services;
            fixture.register(service, "i-" + i);
            fixture.remove(service, "i-" + i);
        }

        int remembered = IntStream.range(0, services)
                .map(i -> store.snapshot("service-" + i).departures().size())
                .sum();
        assertThat(remembered).isBetween(Departures.MAX / 2, Departures.MAX);
        fixture.register("service-0", "last");
        fixture.remove("service-0", "last");
        assertThat(store.snapshot("service-0").departures()).last().matches(d -> d.id().equals("last"));
    }

    @Test
    void aRefusedRegistrationLeavesNoTrace() {
        StoreFixture full = new StoreFixture(1);
        full.register("orders", "o-1");
        for (int i = 0; i < 100; i++) {
            String service = "service-" + i;
            assertThatThrownBy(() -> full.register(service, "x")).isInstanceOf(RejectedRequestException.class);
        }
        assertThat(full.store.rememberedServices()).isEqualTo(1);
        assertThat(full.store.revision()).isEqualTo(1);
    }

    @Test
    void aSnapshotIsRenderedOnce() {
        fixture.register("orders", "o-1");
        AtomicInteger renderings = new AtomicInteger();

        for (int read = 0; read < 3; read++) {
            store.snapshot("orders").rendered().event().get(() -> new byte[] {(byte) renderings.incrementAndGet()});
        }

        assertThat(renderings).hasValue(1);
    }
}
