package io.rollcall.mock.internal.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.clock.VirtualClock;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegisteredStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests concurrent access to the store, with real threads and a virtual clock. */
@Tag("extended")
class StoreRaceTest {
    private static final int STEPS = 20_000;

    private final VirtualClock clock = VirtualClock.create();
    private final InstanceStore store = new InstanceStore(
            clock,
            new LeaseConfig(Duration.ofSeconds(30), Duration.ofSeconds(10), Duration.ofSeconds(1), Duration.ZERO),
            new StoreLimits(1_000, Long.MAX_VALUE, Long.MAX_VALUE),
            service -> {});

    @AutoClose("shutdownNow")
    private final ExecutorService threads = Executors.newCachedThreadPool();

    @Test
    void countsAndSnapshotsAgreeAfterEveryMixOfWrites() throws Exception {
        List<Future<?>> writers = new ArrayList<>();
        for (int writer = 0; writer < 4; writer++) {
            SplittableRandom random = new SplittableRandom(writer);
            writers.add(threads.submit(() -> writeAtRandom(random)));
        }
        for (Future<?> writer : writers) {
            writer.get();
        }

        int listedCount = 0;
        for (int service = 0; service < 4; service++) {
            Snapshot snapshot = store.snapshot("s-" + service);
            listedCount += snapshot.instances().size();
            assertThat(snapshot.revision()).isEqualTo(store.revision("s-" + service));
            assertThat(snapshot.instances())
                    .extracting(RegisteredInstance::id)
                    .doesNotHaveDuplicates()
                    .isSorted();
        }
        assertThat(store.instances()).isEqualTo(listedCount);
        assertThat(store.services().stream().mapToInt(s -> s.instances()).sum()).isEqualTo(listedCount);
    }

    @Test
    void readsMonotonicConsistentRevisionsDuringWrites() throws Exception {
        AtomicBoolean done = new AtomicBoolean();
        Future<Integer> reader = threads.submit((Callable<Integer>) () -> {
            Snapshot last = store.snapshot("s-0");
            int changes = 0;
            while (!done.get()) {
                Snapshot next = store.snapshot("s-0");
                assertThat(next.revision()).isGreaterThanOrEqualTo(last.revision());
                if (next.revision() == last.revision()) {
                    assertThat(next.instances()).isEqualTo(last.instances());
                } else {
                    changes++;
                }
                last = next;
            }
            return changes;
        });
        writeAtRandom(new SplittableRandom(7));
        done.set(true);

        assertThat(reader.get()).isPositive();
    }

    @Test
    void concurrentHeartbeatDoesNotUndoDrain() throws Exception {
        store.register(StoreFixture.instance("s-0", "i").build());
        CyclicBarrier start = new CyclicBarrier(2);
        for (int round = 0; round < STEPS; round++) {
            boolean drained = round % 2 == 0;
            Future<UpdateResult> heartbeat = threads.submit(() -> {
                start.await();
                return store.heartbeat("s-0", "i", RegisteredStatus.UP, InstanceStore.ANY_GENERATION);
            });
            start.await();
            boolean done =
                    drained ? store.drains().drain("s-0", "i") : store.drains().resume("s-0", "i");

            assertThat(done && heartbeat.get() == UpdateResult.DONE).isTrue();
            assertThat(store.find("s-0", "i").orElseThrow().status())
                    .as("round %d", round)
                    .isEqualTo(drained ? RegisteredStatus.DRAINING : RegisteredStatus.UP);
        }
    }

    @Test
    void keepsInstanceIfRacingHeartbeatSucceeds() throws Exception {
        store.register(StoreFixture.instance("s-0", "i").build());
        for (int round = 0; round < 2_000; round++) {
            advanceToLastNanosecondOfLease();
            Future<UpdateResult> heartbeat =
                    threads.submit(() -> store.heartbeat("s-0", "i", null, InstanceStore.ANY_GENERATION));
            clock.advance(Duration.ofNanos(1));
            store.sweep();

            boolean accepted = heartbeat.get() == UpdateResult.DONE;
            assertThat(store.snapshot("s-0").instances()).as("round %d", round).hasSize(accepted ? 1 : 0);
            store.register(StoreFixture.instance("s-0", "i").build());
        }
    }

    /** Runs the same race on a bare lease, often enough to hit the narrow window. */
    @Test
    void neverRenewsAndExpiresSameLease() throws Exception {
        LeaseConfig config =
                new LeaseConfig(Duration.ofSeconds(30), Duration.ofSeconds(10), Duration.ofHours(1), Duration.ZERO);
        LeaseTime time = new LeaseTime(clock, config);
        RegisteredInstance instance = StoreFixture.instance("s-0", "i").build().instance();
        clock.advance(
                Duration.ofNanos(1)); // A renewal must move the deadline past the expiry time that this test uses.
        CyclicBarrier start = new CyclicBarrier(2);
        for (int round = 0; round < 300; round++) {
            List<Lease> leases = Stream.generate(
                            () -> new Lease(instance, InstanceSize.of(instance), time, 0, 0, Origin.CLIENT, null))
                    .limit(2_000)
                    .toList();
            Future<List<Boolean>> renewals = threads.submit(() -> {
                start.await();
                return leases.stream().map(lease -> lease.renew(time)).toList();
            });
            start.await();
            List<Boolean> expirations = leases.stream()
                    .map(lease -> lease.endIfExpired(time, config.ttl().toNanos()))
                    .toList();
            for (int i = 0; i < leases.size(); i++) {
                assertThat(expirations.get(i)).isNotEqualTo(renewals.get().get(i));
            }
        }
    }

    private void advanceToLastNanosecondOfLease() {
        for (int third = 0; third < 3; third++) {
            clock.advance(Duration.ofSeconds(10).minusNanos(third == 2 ? 1 : 0));
            store.sweep();
        }
    }

    private void writeAtRandom(SplittableRandom random) {
        for (int step = 0; step < STEPS; step++) {
            String service = "s-" + random.nextInt(4);
            String id = "i-" + random.nextInt(8);
            switch (random.nextInt(4)) {
                case 0 -> store.deregister(service, id, InstanceStore.ANY_GENERATION, Origin.CLIENT);
                case 1 -> store.heartbeat(service, id, RegisteredStatus.DRAINING, InstanceStore.ANY_GENERATION);
                case 2 -> store.heartbeat(service, id, null, InstanceStore.ANY_GENERATION);
                default -> store.register(StoreFixture.instance(service, id).build());
            }
        }
    }
}
