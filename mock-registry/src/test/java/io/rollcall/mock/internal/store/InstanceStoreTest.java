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
        fixture.heartbeat("orders", "o-1", RegisteredStatus.DRAINING);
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
    void unrelatedChangesLeaveTheRevision() {
        fixture.register("orders", "o-1");
        Snapshot snapshot = store.snapshot("orders");

        fixture.register("users", "u-1");
        fixture.remove("users", "u-1");

        assertThat(store.snapshot("orders")).isSameAs(snapshot);
        assertThat(store.revision("users")).isEqualTo(3);
    }

    @Test
    void registeringTheSameAgainIsNoChange() {
        RegisteredInstance first = fixture.register("orders", "o-1");
        fixture.advance(Duration.ofSeconds(1));
        RegisteredInstance second = fixture.register("orders", "o-1");

        assertThat(second).isEqualTo(first);
        assertThat(store.revision("orders")).isEqualTo(1);
        assertThat(fixture.heartbeat("orders", "o-1", RegisteredStatus.UP)).isEqualTo(UpdateResult.DONE);
        assertThat(store.revision("orders")).isEqualTo(1);
    }

    @Test
    void raisesRevisionOnMetadataChange() {
        fixture.register("orders", "o-1");
        store.register(
                StoreFixture.instance("orders", "o-1").metadata("zone", "eu-1a").build());

        assertThat(store.snapshot("orders").revision()).isEqualTo(2);
        assertThat(store.snapshot("orders").instances().get(0).metadata()).containsEntry("zone", "eu-1a");
    }

    @Test
    void olderGenerationCannotModifyInstance() {
        store.register(StoreFixture.instance("orders", "o-1").generation(2).build());

        assertThat(store.heartbeat("orders", "o-1", null, 1)).isEqualTo(UpdateResult.OLDER_GENERATION);
        assertThat(store.heartbeat("orders", "o-1", RegisteredStatus.DOWN, 1)).isEqualTo(UpdateResult.OLDER_GENERATION);
        assertThat(store.deregister("orders", "o-1", 1, Origin.CLIENT)).isEqualTo(UpdateResult.OLDER_GENERATION);
        assertThatThrownBy(() -> store.register(
                        StoreFixture.instance("orders", "o-1").generation(1).build()))
                .isInstanceOfSatisfying(
                        RejectedRequestException.class,
                        rejection -> assertThat(rejection.reason())
                                .isEqualTo(RejectedRequestException.Reason.OLDER_GENERATION));
        assertThat(store.revision("orders")).isEqualTo(1);
    }

    @Test
    void newerGenerationCanDeregisterOlderOne() {
        store.register(StoreFixture.instance("orders", "o-1").generation(1).build());

        assertThat(store.heartbeat("orders", "o-1", null, 2)).isEqualTo(UpdateResult.UNKNOWN);
        assertThat(store.heartbeat("orders", "o-1", RegisteredStatus.DOWN, 2)).isEqualTo(UpdateResult.UNKNOWN);
        assertThat(store.deregister("orders", "o-1", 2, Origin.CLIENT)).isEqualTo(UpdateResult.DONE);
    }

    @Test
    void expiredNewerGenerationDoesNotBlockRegistration() {
        fixture.withSweeper();
        store.register(StoreFixture.instance("orders", "o-1").generation(2).build());
        fixture.advance(Duration.ofSeconds(30));

        store.register(StoreFixture.instance("orders", "o-1").generation(1).build());

        assertThat(store.snapshot("orders").instances().get(0).generation()).isEqualTo(1);
    }

    @Test
    void oneGenerationHasOneRegistrationTime() {
        long first = fixture.register("orders", "o-1").timestamp();
        fixture.advance(Duration.ofSeconds(5));
        long updatedTimestamp = store.register(StoreFixture.instance("orders", "o-1")
                        .metadata("a", "b")
                        .build())
                .timestamp();
        long nextGenerationTimestamp = store.register(
                        StoreFixture.instance("orders", "o-1").generation(1).build())
                .timestamp();

        assertThat(updatedTimestamp).isEqualTo(first);
        assertThat(nextGenerationTimestamp).isEqualTo(first + 5_000);
    }

    @Test
    void enforcesInstanceLimit() {
        StoreFixture smallFixture = new StoreFixture(2).withSweeper();
        smallFixture.register("orders", "o-1");
        smallFixture.register("users", "u-1");

        assertThatThrownBy(() -> smallFixture.register("carts", "c-1"))
                .isInstanceOf(RejectedRequestException.class)
                .hasMessage("instances: 2 are registered (expected: at most 2)");
        smallFixture.register("users", "u-1");
        smallFixture.advance(Duration.ofSeconds(31));
        smallFixture.register("carts", "c-1");

        assertThat(smallFixture.store.instances()).isEqualTo(1);
    }

    @Test
    void enforcesMemoryLimit() {
        StoreFixture smallFixture = new StoreFixture(new StoreLimits(1_000, 100_000, 1_000_000));
        int registeredCount = 0;
        RejectedRequestException rejection = null;
        while (rejection == null) {
            try {
                smallFixture.store.register(largeInstance("orders", registeredCount));
                registeredCount++;
            } catch (RejectedRequestException e) {
                rejection = e;
            }
        }

        assertThat(rejection.reason()).isEqualTo(RejectedRequestException.Reason.FULL);
        assertThat(rejection).hasMessageContaining("at most 100000 bytes");
        assertThat(registeredCount).isBetween(3, 12);
        assertThat(smallFixture.store.bytes()).isBetween(80_000L, 100_000L);
        smallFixture.store.register(largeInstance("orders", 0));
        for (int i = 0; i < registeredCount; i++) {
            smallFixture.remove("orders", "i-" + i);
        }
        assertThat(smallFixture.store.bytes()).isZero();
    }

    /**
     * Fault: The registry stores an instance list that is too large for its clients, and the resulting errors block
     * requests for all services.
     */
    @Test
    void enforcesSizeLimitPerService() {
        StoreFixture smallFixture = new StoreFixture(new StoreLimits(1_000, 1_000_000, 50_000));
        for (int i = 0; i < 4; i++) {
            smallFixture.store.register(largeInstance("orders", i));
        }

        assertThatThrownBy(() -> smallFixture.store.register(largeInstance("orders", 4)))
                .isInstanceOf(RejectedRequestException.class)
                .hasMessage("serviceName: the list of orders is full (expected: at most 50000 bytes of instances)");
        smallFixture.store.register(largeInstance("users", 4));
        smallFixture.remove("orders", "i-0");
        smallFixture.store.register(largeInstance("orders", 4));
        assertThat(smallFixture.store.instances()).isEqualTo(5);
    }

    private static RegistrationRequest largeInstance(String service, int number) {
        RegistrationRequest.Builder builder = StoreFixture.instance(service, "i-" + number);
        for (int entry = 0; entry < 10; entry++) {
            builder.metadata("key-" + entry, "x".repeat(1_000));
        }
        return builder.build();
    }

    @Test
    void evictsEmptyServicesWithoutLoweringRevisions() {
        fixture.register("first", "f-1");
        fixture.remove("first", "f-1");
        long lastRevision = store.revision("first");
        fixture.register("stays", "s-1");

        for (int i = 0; i < 2 * Revisions.MAX_EMPTY_SERVICES; i++) {
            fixture.register("service-" + i, "x");
            fixture.remove("service-" + i, "x");
        }

        assertThat(store.entryCount()).isEqualTo(Revisions.MAX_EMPTY_SERVICES + 1);
        assertThat(store.revision("first")).isGreaterThanOrEqualTo(lastRevision);
        assertThat(store.snapshot("first").revision()).isGreaterThanOrEqualTo(lastRevision);
        fixture.register("first", "f-1");
        assertThat(store.revision("first")).isEqualTo(store.revision());
        assertThat(store.revision("stays")).isEqualTo(3);
    }

    @Test
    @Tag("extended")
    void departuresAreBounded() {
        int services = 1_000;
        for (int i = 0; i < 40 * services; i++) {
            String service = "service-" + i % services;
            fixture.register(service, "i-" + i);
            fixture.remove(service, "i-" + i);
        }

        int departureCount = IntStream.range(0, services)
                .map(i -> store.snapshot("service-" + i).departures().size())
                .sum();
        assertThat(departureCount).isBetween(Departures.MAX_TOTAL / 2, Departures.MAX_TOTAL);
        fixture.register("service-0", "last");
        fixture.remove("service-0", "last");
        assertThat(store.snapshot("service-0").departures()).last().matches(d -> d.id().equals("last"));
    }

    @Test
    void keepsNoEntryForRejectedRegistration() {
        StoreFixture fullFixture = new StoreFixture(1);
        fullFixture.register("orders", "o-1");
        for (int i = 0; i < 100; i++) {
            String service = "service-" + i;
            assertThatThrownBy(() -> fullFixture.register(service, "x")).isInstanceOf(RejectedRequestException.class);
        }
        assertThat(fullFixture.store.entryCount()).isEqualTo(1);
        assertThat(fullFixture.store.revision()).isEqualTo(1);
    }

    @Test
    void serializesSnapshotOnce() {
        fixture.register("orders", "o-1");
        AtomicInteger renderings = new AtomicInteger();

        for (int read = 0; read < 3; read++) {
            store.snapshot("orders").rendered().event().get(() -> new byte[] {(byte) renderings.incrementAndGet()});
        }

        assertThat(renderings).hasValue(1);
    }
}
