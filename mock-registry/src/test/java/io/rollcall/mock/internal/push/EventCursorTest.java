package io.rollcall.mock.internal.push;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.clock.VirtualClock;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.mock.internal.store.InstanceStore;
import io.rollcall.mock.internal.store.LeaseConfig;
import io.rollcall.mock.internal.store.Origin;
import io.rollcall.mock.internal.store.ServiceChanges;
import io.rollcall.mock.internal.store.ServiceState;
import io.rollcall.mock.internal.store.Snapshot;
import io.rollcall.mock.internal.store.StoreLimits;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class EventCursorTest {
    private static final List<String> SERVICES =
            IntStream.range(0, 6).mapToObj(i -> "s-" + i).toList();

    private final InstanceStore store = new InstanceStore(
            VirtualClock.create(),
            new LeaseConfig(Duration.ofSeconds(30), Duration.ofSeconds(10), Duration.ofSeconds(1), Duration.ZERO),
            new StoreLimits(1_000, Long.MAX_VALUE, Long.MAX_VALUE),
            service -> {});

    @Test
    void sendsEachServiceOnceInTheOrderOfRevisions() {
        change(2, 1);
        change(0, 1);
        change(0, 2);
        EventCursor cursor = new EventCursor(store, List.of("s-0", "s-2"), 0, false);

        assertThat(next(cursor).revision()).isEqualTo(1);
        assertThat(next(cursor).revision()).isEqualTo(3);
        assertThat(cursor.next(false)).isNull();
        change(2, 2);
        assertThat(next(cursor).revision()).isEqualTo(4);
        assertThat(cursor.next(false)).isNull();
    }

    @Test
    void omitsServiceUntilLoaded() {
        change(0, 1);
        store.hold("s-1", null);
        EventCursor cursor = new EventCursor(store, List.of("s-0", "s-1"), -1, false);
        assertThat(next(cursor).serviceName()).isEqualTo("s-0");
        assertThat(cursor.next(false)).isNull();

        store.hold("s-1", List.of());

        assertThat(next(cursor)).matches(snapshot -> snapshot.serviceName().equals("s-1"));
        assertThat(cursor.next(false)).isNull();
    }

    @Test
    void sendsMissedChangesAfterFreeze() {
        change(0, 1);
        EventCursor cursor = new EventCursor(store, List.of("s-0"), -1, false);
        assertThat(cursor.next(true)).as("what was current when it came").isNotNull();

        change(0, 2);

        assertThat(cursor.next(true)).isNull();
        assertThat(next(cursor).revision()).isEqualTo(2);
    }

    @Test
    void sendsNewestStateOnceIfServiceChangesDuringScan() {
        change(0, 1);
        change(1, 1);
        change(2, 1);
        EventCursor cursor = new EventCursor(store, SERVICES, 0, false);

        assertThat(next(cursor).revision()).isEqualTo(1);
        change(1, 2);
        assertThat(next(cursor).serviceName()).isEqualTo("s-2");
        assertThat(next(cursor)).matches(snapshot -> snapshot.revision() == 4);
        assertThat(cursor.next(false)).isNull();
    }

    /** The subscriber disconnects at random and resumes from the last revision that it received. */
    @Test
    void resumingFromLastRevisionMissesNothing() throws Exception {
        ExecutorService writers = Executors.newFixedThreadPool(2);
        try {
            List<Future<?>> writeTasks =
                    List.of(writers.submit(() -> changeAtRandom(1)), writers.submit(() -> changeAtRandom(2)));
            SplittableRandom random = new SplittableRandom(3);
            Map<String, Snapshot> snapshots = new HashMap<>();
            long lastRevision = 0;
            EventCursor cursor = new EventCursor(store, SERVICES, lastRevision, false);
            boolean finished = false;
            while (!finished) {
                boolean writersDone = writeTasks.stream().allMatch(Future::isDone);
                Snapshot snapshot = (Snapshot) cursor.next(false);
                if (snapshot != null) {
                    assertThat(snapshot.revision()).isGreaterThan(lastRevision);
                    lastRevision = snapshot.revision();
                    snapshots.put(snapshot.serviceName(), snapshot);
                }
                finished = writersDone && snapshot == null;
                if (random.nextInt(3) == 0) {
                    cursor = new EventCursor(store, SERVICES, lastRevision, false);
                }
            }
            for (String service : SERVICES) {
                Snapshot lastSnapshot = Objects.requireNonNull(snapshots.get(service));
                assertThat(lastSnapshot.instances())
                        .isEqualTo(store.snapshot(service).instances());
            }
        } finally {
            writers.shutdownNow();
        }
    }

    @Test
    void sendsChangesRelativeToLastSentState() {
        IntStream.range(0, 10).forEach(id -> register(id, 0));
        EventCursor cursor = new EventCursor(store, List.of("s"), -1, true);
        ServiceState first = next(cursor);
        assertThat(first).isInstanceOf(Snapshot.class);

        register(3, 1);
        ServiceChanges changes = (ServiceChanges) next(cursor);

        assertThat(changes.baseRevision()).isEqualTo(first.revision());
        assertThat(changes.instances()).extracting(RegisteredInstance::id).containsExactly("3");
    }

    @Test
    void resendsStateAfterRewind() {
        IntStream.range(0, 10).forEach(id -> register(id, 0));
        EventCursor cursor = new EventCursor(store, List.of("s"), -1, true);
        next(cursor);
        cursor.rewind();
        assertThat(next(cursor)).isInstanceOf(Snapshot.class);

        register(3, 1);
        long baseRevision = ((ServiceChanges) next(cursor)).baseRevision();
        cursor.rewind();
        register(4, 1);

        assertThat(((ServiceChanges) next(cursor)).baseRevision()).isEqualTo(baseRevision);
    }

    @Test
    void changesAndSnapshotsAlwaysLeadToTheStateOfTheStore() throws Exception {
        ExecutorService writers = Executors.newFixedThreadPool(2);
        try {
            List<Future<?>> writeTasks = List.of(
                    writers.submit(() -> registerAndDeregisterAtRandom(1)),
                    writers.submit(() -> registerAndDeregisterAtRandom(2)));
            Map<String, RegisteredInstance> instances = new TreeMap<>();
            EventCursor cursor = new EventCursor(store, List.of("s"), -1, true);
            long lastRevision = -1;
            boolean finished = false;
            while (!finished) {
                boolean writersDone = writeTasks.stream().allMatch(Future::isDone);
                ServiceState state = cursor.next(false);
                if (state instanceof Snapshot snapshot) {
                    instances.clear();
                    snapshot.instances().forEach(instance -> instances.put(instance.id(), instance));
                } else if (state instanceof ServiceChanges changes) {
                    assertThat(changes.baseRevision()).isEqualTo(lastRevision);
                    changes.instances().forEach(instance -> instances.put(instance.id(), instance));
                    changes.removed().forEach(removed -> instances.remove(removed.id()));
                }
                lastRevision = state == null ? lastRevision : state.revision();
                finished = writersDone && state == null;
            }
            assertThat(List.copyOf(instances.values()))
                    .isEqualTo(store.snapshot("s").instances());

            register(1, -1); // The writers may have been so fast that only snapshots were sent.
            assertThat(next(cursor)).isInstanceOf(ServiceChanges.class);
        } finally {
            writers.shutdownNow();
        }
    }

    private void registerAndDeregisterAtRandom(int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        for (int i = 0; i < 50_000; i++) {
            int id = random.nextInt(100);
            if (random.nextInt(3) == 0) {
                store.deregister("s", Integer.toString(id), InstanceStore.ANY_GENERATION, Origin.CLIENT);
            } else {
                register(id, i);
            }
        }
    }

    private void register(int id, int value) {
        store.register(RegistrationRequest.of("s", "10.0.0.1", 8080)
                .id(Integer.toString(id))
                .metadata("value", Integer.toString(value))
                .build());
    }

    private static ServiceState next(EventCursor cursor) {
        return Objects.requireNonNull(cursor.next(false));
    }

    private void changeAtRandom(int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        for (int i = 0; i < 50_000; i++) {
            change(random.nextInt(SERVICES.size()), i * 10 + seed);
        }
    }

    private void change(int service, int value) {
        store.register(RegistrationRequest.of("s-" + service, "10.0.0.1", 8080)
                .id("i")
                .metadata("value", Integer.toString(value))
                .build());
    }
}
