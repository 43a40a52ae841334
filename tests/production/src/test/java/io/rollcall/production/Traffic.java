package io.rollcall.production;

import static io.rollcall.production.Waits.waitFor;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;
import static org.assertj.core.api.Assertions.fail;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Predicate;
import okhttp3.RequestBody;
import org.jspecify.annotations.Nullable;

/**
 * Sends GETs and POSTs to the caller, as an ingress would. A slow call does not delay the next call. The id of a call
 * is also its trace id. The calls belong to 200 users in turn. Thread-safe.
 */
final class Traffic implements AutoCloseable {
    static final int USER_COUNT = 200;
    private static final long CALL_DELAY_MILLIS = 250;

    private record Call(
            String method, String id, String user, Instant endTime, boolean callerWasReady, Workload.Reply reply) {
        boolean hasFailed() {
            return reply.status() != 200 || !reply.body().equals(id);
        }
    }

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final ExecutorService senders = Executors.newCachedThreadPool();
    private final AtomicLong lastId = new AtomicLong();
    private final Queue<Call> calls = new ConcurrentLinkedQueue<>();
    private final Set<Call> expectedFailures = ConcurrentHashMap.newKeySet();
    private final ReadWriteLock callerLock = new ReentrantReadWriteLock();
    private @Nullable Workload caller;

    Traffic() {
        addSenders();
    }

    /** Adds four GETs and four POSTs a second. */
    void addSenders() {
        for (String method : List.of("GET", "POST")) {
            timer.scheduleWithFixedDelay(
                    () -> senders.execute(() -> sendIfRouted(method)), 0, CALL_DELAY_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** Waits for the running calls, and sends later calls to {@code newCaller}. Null pauses the traffic. */
    void routeTo(@Nullable Workload newCaller) {
        callerLock.writeLock().lock();
        try {
            caller = newCaller;
        } finally {
            callerLock.writeLock().unlock();
        }
    }

    private void sendIfRouted(String method) {
        callerLock.readLock().lock();
        try {
            if (caller != null) {
                calls.add(send(method, caller));
            }
        } finally {
            callerLock.readLock().unlock();
        }
    }

    private Call send(String method, Workload target) {
        long number = lastId.incrementAndGet();
        String id = "a%031d".formatted(number);
        String user = "user-" + number % USER_COUNT;
        boolean ready = target.isReady();
        Workload.Reply reply = target.send(target.request("/orders/" + id)
                .method(method, method.equals("POST") ? RequestBody.EMPTY : null)
                .header("user-id", user)
                .header("traceparent", "00-" + id + "-00000000000000a1-01"));
        return new Call(method, id, user, Instant.now(), ready, reply);
    }

    int callCount() {
        return calls.size();
    }

    /** Waits until {@code count} more GETs and as many POSTs have ended. */
    void awaitCalls(int count) {
        long minGets = countCalls("GET") + count;
        long minPosts = countCalls("POST") + count;
        waitFor("more calls").until(() -> countCalls("GET") >= minGets && countCalls("POST") >= minPosts);
    }

    private long countCalls(String method) {
        return calls.stream().filter(call -> call.method().equals(method)).count();
    }

    /**
     * Runs an incident, and returns the percentage of its calls that failed. {@link #verify} accepts these failures.
     */
    double measureFailures(Runnable incident) {
        int earlierCount = calls.size();
        incident.run();
        callerLock.writeLock().lock(); // Waits for the running calls.
        try {
            List<Call> failedCalls =
                    calls.stream().skip(earlierCount).filter(Call::hasFailed).toList();
            expectedFailures.addAll(failedCalls);
            int count = calls.size() - earlierCount;
            System.out.printf("%d of the incident's %d calls failed%n", failedCalls.size(), count);
            return 100.0 * failedCalls.size() / count;
        } finally {
            callerLock.writeLock().unlock();
        }
    }

    /** Checks all calls so far, against the arrivals that the applications have printed. */
    void verify(List<? extends Workload> applications) {
        List<Call> endedCalls = List.copyOf(calls);
        assertNone(endedCalls, "failed", call -> call.hasFailed() && !expectedFailures.contains(call));
        assertNone(endedCalls, "found the caller not ready", call -> !call.callerWasReady());

        List<String> ids = endedCalls.stream()
                .filter(call -> !call.hasFailed())
                .map(Call::id)
                .toList();
        Map<String, List<String>> headersById = waitFor("the output of the instances")
                .until(
                        () -> readTraceHeaders(applications),
                        headers -> headers.keySet().containsAll(ids));
        assertNone(
                endedCalls,
                "repeated a POST",
                call -> call.method().equals("POST")
                        && headersById.getOrDefault(call.id(), List.of()).size() > 1);
        assertNone(
                endedCalls,
                "lost their trace",
                call -> !headersById.getOrDefault(call.id(), List.of()).stream()
                        .allMatch(header -> header.contains(call.id())));
    }

    /** Returns each user's calls in order: true for a call to {@code applications}, and false for one to the others. */
    Map<String, List<Boolean>> findArrivalsByUser(
            List<? extends Workload> applications, List<? extends Workload> otherApplications) {
        Set<String> ids = readTraceHeaders(applications).keySet();
        Set<String> otherIds = readTraceHeaders(otherApplications).keySet();
        return calls.stream()
                .filter(call -> ids.contains(call.id()) || otherIds.contains(call.id()))
                .sorted(Comparator.comparing(Call::id))
                .collect(groupingBy(Call::user, mapping(call -> ids.contains(call.id()), toList())));
    }

    /** Returns the trace header of each arrival, by the id of the call. */
    private static Map<String, List<String>> readTraceHeaders(List<? extends Workload> applications) {
        return applications.stream()
                .flatMap(application -> application.output().stream())
                .filter(line -> line.startsWith("received "))
                .map(line -> line.split(" "))
                .collect(groupingBy(words -> words[1], mapping(words -> words[2], toList())));
    }

    private static void assertNone(List<Call> calls, String problem, Predicate<Call> hasProblem) {
        List<Call> badCalls = calls.stream().filter(hasProblem).toList();
        if (!badCalls.isEmpty()) {
            fail("%d of %d calls %s. The first was %s", badCalls.size(), calls.size(), problem, badCalls.get(0));
        }
    }

    @Override
    public void close() {
        routeTo(null);
        timer.shutdown();
        senders.shutdown();
    }
}
