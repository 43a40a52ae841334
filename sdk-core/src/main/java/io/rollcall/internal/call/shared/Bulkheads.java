package io.rollcall.internal.call.shared;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.rollcall.loadbalancer.policy.Bulkhead;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Enforces the {@link Bulkhead} of each service. Each call obtains a {@link Ticket} and waits until the ticket is
 * admitted. The call closes its ticket when it completes.
 *
 * <p>A second limit caps the total number of platform threads that the calls to all services occupy. A service with
 * only a few running calls may exceed this second limit. Slow services therefore cannot block the calls to a healthy
 * service.
 *
 * <p>A blocking call that is nested in another call to the same service, for example in an authenticator, uses the
 * outer call's permit. Otherwise, the outer calls could hold all permits while they wait for their nested calls.
 *
 * <p><em>Concurrency:</em> thread-safe. All state is guarded by this object's monitor. Waiting tickets are admitted
 * outside the monitor. If a call needs no thread and its service has no limit, the call acquires no lock.
 */
public final class Bulkheads {
    /** The message for a call that a full bulkhead rejected. */
    public static final String FULL_MESSAGE = "too many calls to the service are running and waiting."
            + " Next: find out why the service is slow, or raise the limits of its bulkhead";

    static final int MAX_ASYNC_CALLS = 1_024;
    static final int MAX_UNTIMED_CALLS = 16_384;
    static final int MAX_PLATFORM_THREADS = 4_096;
    static final int GUARANTEED_CALLS = 8;
    static final int LONG_QUEUE_SIZE = 10_000;
    static final Duration STUCK_QUEUE_TIMEOUT = Duration.ofMinutes(1);

    /**
     * With the default limits, untimed calls have a compartment of their own, so that they cannot starve other calls.
     */
    private static final String UNTIMED_SUFFIX = " (untimed)";

    private final TimeSource time;
    private final Ticket unlimitedTicket = new Ticket(null, 0, false);

    /** The services whose permits the current thread uses, innermost first. */
    private final ThreadLocal<@Nullable HeldPermit> heldPermits = new ThreadLocal<>();

    /** A compartment has an entry only while it has running or waiting calls. */
    @GuardedBy("this")
    private final Map<String, Compartment> compartments = new HashMap<>();

    /** The services whose next call is waiting for a platform thread, in first-come, first-served order. */
    private final SequencedSet<Compartment> waitingForThread = new LinkedHashSet<>();

    private int platformThreads;

    /** The kinds of asynchronous calls, which have different default limits. */
    public enum Async {
        PLATFORM_THREAD,

        /** A call on a virtual thread whose attempts can time out while they wait at an instance. */
        VIRTUAL_THREAD,

        /** A call on a virtual thread whose attempts have no time limit, such as a long poll. */
        UNTIMED_VIRTUAL_THREAD
    }

    /** The time during which a thread uses a permit. The thread that opened the scope must also close it. */
    public interface Scope extends AutoCloseable {
        Scope NONE = () -> {};

        @Override
        void close();
    }

    private record HeldPermit(String service, @Nullable HeldPermit outer) {}

    Bulkheads(TimeSource time) {
        this.time = time;
        unlimitedTicket.admitted.complete(true);
    }

    /** Returns an admitted ticket that does not count toward any limit. */
    public Ticket unlimitedTicket() {
        return unlimitedTicket;
    }

    /** Returns the ticket of a blocking call, which needs no permit if the current thread already uses one. */
    public Ticket enterBlocking(String service, Bulkhead bulkhead) {
        return bulkhead.maxConcurrentCalls() == null || holdsPermit(service)
                ? unlimitedTicket
                : enter(service, bulkhead);
    }

    /** Returns the ticket of an asynchronous call that occupies no thread. */
    public Ticket enter(String service, Bulkhead bulkhead) {
        Integer limit = bulkhead.maxConcurrentCalls();
        return limit == null ? unlimitedTicket : enter(service, limit, bulkhead.maxQueuedCalls(), false);
    }

    /** Returns the ticket of an asynchronous call that occupies a thread while it runs. */
    public Ticket enterWithThread(String service, Bulkhead bulkhead, Async kind) {
        Integer configuredLimit = bulkhead.maxConcurrentCalls();
        boolean untimed = configuredLimit == null && kind == Async.UNTIMED_VIRTUAL_THREAD;
        int limit = Objects.requireNonNullElse(configuredLimit, untimed ? MAX_UNTIMED_CALLS : MAX_ASYNC_CALLS);
        return enter(
                untimed ? service + UNTIMED_SUFFIX : service,
                limit,
                bulkhead.maxQueuedCalls(),
                kind == Async.PLATFORM_THREAD);
    }

    /** Lets the current thread's blocking calls to {@code service} use the permit of the call that the thread runs. */
    public Scope sharePermit(String service, Bulkhead bulkhead) {
        if (bulkhead.maxConcurrentCalls() == null) {
            return Scope.NONE;
        }
        HeldPermit outer = heldPermits.get();
        heldPermits.set(new HeldPermit(service, outer));
        return outer == null ? heldPermits::remove : () -> heldPermits.set(outer);
    }

    private boolean holdsPermit(String service) {
        HeldPermit permit = heldPermits.get();
        while (permit != null && !permit.service().equals(service)) {
            permit = permit.outer();
        }
        return permit != null;
    }

    private synchronized Ticket enter(String key, int limit, @Nullable Integer maxQueued, boolean platformThread) {
        Compartment compartment = compartments.computeIfAbsent(key, Compartment::new);
        Ticket ticket = new Ticket(compartment, limit, platformThread);
        if (compartment.queue.isEmpty() && compartment.hasRoomFor(ticket)) {
            compartment.start(ticket);
            ticket.admitted.complete(
                    true); // Completing the future under the lock is safe, because it has no callbacks yet.
        } else if (compartment.isFull(maxQueued)) {
            ticket.admitted.complete(false);
        } else {
            compartment.enqueue(ticket);
        }
        return ticket;
    }

    /** Returns the number of running calls that count toward the bulkhead of {@code service}. */
    public synchronized int runningCalls(String service) {
        return sum(service, compartment -> compartment.runningCalls);
    }

    /** Returns how many calls to {@code service} wait in its queue. */
    public synchronized int queuedCalls(String service) {
        return sum(service, compartment -> compartment.queue.size());
    }

    @GuardedBy("this")
    private int sum(String service, ToIntFunction<Compartment> counter) {
        return Stream.of(compartments.get(service), compartments.get(service + UNTIMED_SUFFIX))
                .filter(Objects::nonNull)
                .mapToInt(counter)
                .sum();
    }

    /** Releases {@code ticket}, and returns the queued tickets that can now start. */
    private synchronized List<Ticket> leave(Ticket ticket, Compartment compartment) {
        if (ticket.running) {
            ticket.running = false;
            compartment.runningCalls--;
            platformThreads -= ticket.platformThread ? 1 : 0;
        } else if (!compartment.queue.remove(ticket)) {
            return List.of();
        }
        List<Ticket> startedTickets = new ArrayList<>();
        waitingForThread.add(compartment);
        for (Compartment waitingCompartment : List.copyOf(waitingForThread)) {
            waitingCompartment.startQueued(startedTickets);
        }
        if (compartment.runningCalls == 0 && compartment.queue.isEmpty()) {
            compartments.remove(compartment.key);
        }
        return startedTickets;
    }

    /** The running and waiting calls of one service. */
    private final class Compartment {
        private final String key;
        private final SequencedSet<Ticket> queue = new LinkedHashSet<>();
        private int runningCalls;
        private long queueMovedNanos;

        Compartment(String key) {
            this.key = key;
        }

        boolean hasRoomFor(Ticket ticket) {
            return runningCalls < ticket.limit
                    && (!ticket.platformThread
                            || runningCalls < GUARANTEED_CALLS
                            || platformThreads < MAX_PLATFORM_THREADS);
        }

        boolean isFull(@Nullable Integer maxQueued) {
            return maxQueued != null
                    ? queue.size() >= maxQueued
                    : queue.size() >= LONG_QUEUE_SIZE
                            && time.nanoTime() - queueMovedNanos >= STUCK_QUEUE_TIMEOUT.toNanos();
        }

        void start(Ticket ticket) {
            ticket.running = true;
            runningCalls++;
            platformThreads += ticket.platformThread ? 1 : 0;
        }

        void enqueue(Ticket ticket) {
            if (queue.isEmpty()) {
                queueMovedNanos = time.nanoTime();
            }
            queue.add(ticket);
            if (runningCalls < ticket.limit) {
                waitingForThread.add(this);
            }
        }

        void startQueued(List<Ticket> startedTickets) {
            while (!queue.isEmpty() && hasRoomFor(queue.getFirst())) {
                Ticket ticket = queue.removeFirst();
                start(ticket);
                startedTickets.add(ticket);
                queueMovedNanos = time.nanoTime();
                // Move this service to the end of the waiting list, so that another service gets the next free thread.
                waitingForThread.remove(this);
            }
            if (!queue.isEmpty() && runningCalls < queue.getFirst().limit) {
                waitingForThread.add(this);
            } else {
                waitingForThread.remove(this);
            }
        }
    }

    /** One call's permit for a bulkhead, or its position in the queue. Thread-safe. */
    public final class Ticket implements AutoCloseable {
        private final @Nullable Compartment compartment;
        private final int limit;
        private final boolean platformThread;
        private final CompletableFuture<Boolean> admitted = new CompletableFuture<>();
        private boolean running;

        private Ticket(@Nullable Compartment compartment, int limit, boolean platformThread) {
            this.compartment = compartment;
            this.limit = limit;
            this.platformThread = platformThread;
        }

        /** Returns a future that completes with true when the call may start, or with false if it is rejected. */
        public CompletableFuture<Boolean> admitted() {
            return admitted;
        }

        public boolean isAdmitted() {
            return admitted.getNow(false);
        }

        public boolean isRejected() {
            return !admitted.getNow(true);
        }

        /** Releases the permit or leaves the queue. Closing a ticket again has no effect. */
        @Override
        public void close() {
            if (compartment != null) {
                leave(this, compartment).forEach(ticket -> ticket.admitted.complete(true));
            }
        }
    }
}
