package io.rollcall.wasm;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.loadbalancer.Selection;
import io.rollcall.loadbalancer.strategy.Candidate;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.random.Randomness;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class GuestPoolTest {
    private static final int PICKS = 10_000;

    private final Randomness random = Randomness.seeded(7);

    @Test
    void threadsShareOneGuestPerCpu() throws Exception {
        GuestPool guests = new GuestPool(4);
        GuestPool.Task task = task();
        CountDownLatch startSignal = new CountDownLatch(1);
        Queue<Integer> rows = new ConcurrentLinkedQueue<>();
        List<Thread> threads = IntStream.range(0, 100)
                .mapToObj(i -> new Thread(() -> {
                    await(startSignal);
                    for (int pick = 0; pick < 10; pick++) {
                        rows.add(guests.pick(task, random.nextLong(), 0));
                    }
                }))
                .toList();

        threads.forEach(Thread::start);
        startSignal.countDown();
        for (Thread thread : threads) {
            thread.join();
        }

        assertThat(rows)
                .hasSize(1_000)
                .allMatch(row -> row >= GuestPool.NO_PICK && row < 10)
                .anyMatch(row -> row != GuestPool.NO_PICK);
        assertThat(task.module().failure()).isNull();
    }

    @Test
    @Tag("extended")
    void keepsGuestIfCallerStackIsNearlyFull() throws Exception {
        for (int run = 0; run < 50; run++) {
            GuestPool guests = new GuestPool(1);
            GuestPool.Task task = task();

            pickRecursively(guests, task);

            assertThat(guests.pick(task, random.nextLong(), 0)).isBetween(0, 9);
            assertThat(task.module().failure()).isNull();
        }
    }

    /** Recurses, and picks at every stack depth. */
    @SuppressWarnings("InfiniteRecursion") // Recurses until the stack overflows.
    private void pickRecursively(GuestPool guests, GuestPool.Task task) {
        try {
            guests.pick(task, random.nextLong(), 0);
            pickRecursively(guests, task);
        } catch (StackOverflowError e) {
            // The caller would get this error in any case.
        }
    }

    @Test
    void retryDoesNotAdvanceCountingModule() {
        LoadBalancer balancer = Fleets.balancer(Modules.strategy("turns"), Fleets.of(2));
        List<String> firstAttempts = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            Selection first = balancer.select(RequestContext.empty());
            firstAttempts.add(first.instance().id());
            first.next().orElseThrow().succeeded();
            first.succeeded();
        }

        assertThat(firstAttempts).filteredOn("u-0"::equals).hasSize(20);
    }

    @Test
    void picksWithoutAllocating() {
        LoadBalancer balancer = Fleets.balancer(Modules.strategy("../../../samples/p2c"), Fleets.of(10));
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        choose(balancer);

        long initialBytes = threads.getCurrentThreadAllocatedBytes();
        choose(balancer);
        long allocatedBytes = threads.getCurrentThreadAllocatedBytes() - initialBytes;

        assertThat(allocatedBytes).as("bytes of %d picks", PICKS).isLessThan(PICKS);
    }

    private static void choose(LoadBalancer balancer) {
        for (int i = 0; i < PICKS; i++) {
            balancer.choose();
        }
    }

    private static GuestPool.Task task() throws Exception {
        StrategyModule module = StrategyModule.loadCompiled(Files.readAllBytes(Path.of("samples/p2c.wasm")));
        List<Candidate> candidates =
                Fleets.of(10).stream().<Candidate>map(IdleCandidate::new).toList();
        ServiceInstance caller = ServiceInstance.named("caller").port(1).build();
        return new GuestPool.Task(module, new CandidateTable(Set.of(), candidates, caller));
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private record IdleCandidate(ServiceInstance instance) implements Candidate {

        @Override
        public double weight() {
            return 100;
        }

        @Override
        public int inFlight() {
            return 0;
        }

        @Override
        public <T> T memory(Class<T> type, Supplier<T> factory) {
            return factory.get();
        }
    }
}
