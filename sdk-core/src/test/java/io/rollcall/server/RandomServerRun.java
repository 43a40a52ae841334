package io.rollcall.server;

import io.rollcall.server.LoadShedder.Admitted;
import io.rollcall.server.RandomServer.Incident;
import io.rollcall.server.RandomServer.Kind;
import io.rollcall.time.TimeSource;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.function.IntConsumer;

/**
 * Runs a {@link RandomServer} on virtual time. A seed gives the same calls with and without load shedding. A rejected
 * call is not retried, as when all instances are overloaded.
 */
final class RandomServerRun implements TimeSource {
    private static final double POOL_TIMEOUT_SECONDS = 30;
    private static final double REJECTION_SECONDS = 0.0005;

    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingDouble(Event::time).thenComparingLong(Event::number));
    private final LoadShedder shedder = new LoadShedder(20, this);
    private final RandomServer server;
    private final boolean sheds;
    private final Pool threads;
    private final Pool connections;
    private double now;
    private long eventCount;
    private long calls;
    private long admittedCalls;
    private long succeededCalls;

    record Result(RandomServer server, double succeededPercent, double rejectedPercent) {}

    private record Event(double time, long number, Runnable action) {}

    private record Request(double dependencySeconds, double querySeconds, boolean needsConnection) {}

    private RandomServerRun(RandomServer server, boolean sheds) {
        this.server = server;
        this.sheds = sheds;
        this.threads = new Pool(server.threads());
        this.connections = new Pool(server.connections());
    }

    static Result play(long seed, boolean sheds) {
        SplittableRandom random = new SplittableRandom(seed);
        return new RandomServerRun(RandomServer.draw(random), sheds).play(random);
    }

    private Result play(SplittableRandom random) {
        scheduleArrival(random.split(), 0);
        for (Incident incident : server.incidents()) {
            if (incident.kind() == Kind.BATCH_JOB) {
                scheduleBatchJob(incident, random);
            }
        }
        while (!events.isEmpty()) {
            Event event = events.remove();
            now = Math.max(now, server.costs().skipPause(event.time()));
            event.action().run();
        }
        return new Result(server, 100.0 * succeededCalls / calls, 100.0 * (calls - admittedCalls) / calls);
    }

    private void scheduleArrival(SplittableRandom random, double previousTime) {
        double time = previousTime + random.nextExponential() / server.callsPerSecond(previousTime);
        if (time < server.endTime()) {
            schedule(time - now, () -> {
                call(random, time + server.timeout(), () -> {});
                scheduleArrival(random, time);
            });
        }
    }

    private void scheduleBatchJob(Incident job, SplittableRandom random) {
        int callsPerThread = (int) Math.ceil(job.seconds() * server.capacity() * (1 - server.load()) / job.size());
        for (int i = 0; i < job.size(); i++) {
            SplittableRandom threadRandom = random.split();
            schedule(job.start() + threadRandom.nextDouble(0.1), () -> callInTurn(threadRandom, callsPerThread));
        }
    }

    private void callInTurn(SplittableRandom random, int count) {
        if (count > 0) {
            call(random, Double.MAX_VALUE, () -> schedule(0.01, () -> callInTurn(random, count - 1)));
        }
    }

    private void call(SplittableRandom random, double deadline, Runnable onResponse) {
        calls++;
        Request request = new Request(
                server.costs().drawDependency(random),
                server.costs().drawQuery(random),
                random.nextDouble() < server.poolShare());
        threads.acquire(() -> filter(request, status -> {
            if (status == 200 && now <= deadline) {
                succeededCalls++;
            }
            threads.release();
            onResponse.run();
        }));
    }

    private void filter(Request request, IntConsumer respond) {
        Optional<Admitted> admitted = sheds ? shedder.admit(_ -> null, threads.queue.size()) : Optional.of(_ -> {});
        if (admitted.isEmpty()) {
            schedule(REJECTION_SECONDS, () -> respond.accept(503));
            return;
        }
        IntConsumer end = admitted.orElseThrow()::end;
        serve(request, end.andThen(respond));
    }

    private void serve(Request request, IntConsumer respond) {
        RandomServer.Costs costs = server.costs();
        double coldness = costs.coldFactor() * Math.exp(-admittedCalls / costs.coldRequests());
        admittedCalls++;
        double seconds = request.dependencySeconds() * server.valueAt(now, Kind.SLOW_DEPENDENCY, 1);
        schedule(seconds + coldness * Math.min(0.05, costs.query()), () -> {
            if (request.needsConnection()) {
                query(request.querySeconds(), respond);
            } else {
                respond.accept(200);
            }
        });
    }

    private void query(double seconds, IntConsumer respond) {
        double poolDeadline = now + POOL_TIMEOUT_SECONDS;
        connections.acquire(() -> {
            boolean gaveUp = now > poolDeadline;
            schedule(gaveUp ? 0 : seconds * server.valueAt(now, Kind.SLOW_DATABASE, 1), () -> {
                connections.release();
                respond.accept(gaveUp ? 500 : 200);
            });
        });
    }

    private void schedule(double seconds, Runnable action) {
        events.add(new Event(now + seconds, eventCount++, action));
    }

    @Override
    public long nanoTime() {
        return (long) (now * 1e9);
    }

    @Override
    public long currentTimeMillis() {
        return (long) (now * 1e3);
    }

    /** Threads or connections with a first-come, first-served queue. */
    private final class Pool {
        private final Queue<Runnable> queue = new ArrayDeque<>();
        private int free;

        Pool(int size) {
            free = size;
        }

        void acquire(Runnable task) {
            if (free > 0) {
                free--;
                task.run();
            } else {
                queue.add(task);
            }
        }

        void release() {
            if (queue.isEmpty()) {
                free++;
            } else {
                schedule(0, queue.remove());
            }
        }
    }
}
