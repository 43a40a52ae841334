package io.rollcall.server;

import io.rollcall.time.TimeSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.function.Function;

/**
 * A simulated server on virtual time, with randomly arriving requests. Each request first waits for an unlimited
 * resource. Some requests then queue for one of a few workers, which stand for CPUs or pooled connections.
 */
final class SimulatedServer implements TimeSource {
    private final Random random = new Random(7);
    private final PriorityQueue<Event> events = new PriorityQueue<>(Comparator.comparingDouble(Event::at));
    private final Queue<Job> line = new ArrayDeque<>();
    private final double capacity;
    private Function<Random, Need> requests;
    private int idle;
    private double now;
    private Result result = new Result(1);

    final LoadShedder shedder = new LoadShedder(20, this);

    /** The waiting time and the working time of a request, in seconds. {@code work} is 0 if no worker is needed. */
    record Need(double waiting, double work) {
        /** Varies both times randomly by up to 50%. */
        static Function<Random, Need> about(double wait, double work) {
            return random -> new Need(wait * (0.5 + random.nextDouble()), work * (0.5 + random.nextDouble()));
        }
    }

    private record Event(double at, Runnable happens) {}

    private record Job(LoadShedder.Admitted admitted, Priority priority, double arrived, Need need) {}

    /** Creates a server whose {@code capacity} is given in requests per second. */
    SimulatedServer(int workers, double capacity, Function<Random, Need> requests) {
        this.idle = workers;
        this.capacity = capacity;
        this.requests = requests;
    }

    /** The statistics of one run. */
    static final class Result {
        private final Map<Priority, Integer> asked = new EnumMap<>(Priority.class);
        private final Map<Priority, Integer> admitted = new EnumMap<>(Priority.class);
        private final List<Double> latencies = new ArrayList<>();
        private final List<Double> inLine = new ArrayList<>();
        private final double possible;

        private Result(double possible) {
            this.possible = possible;
        }

        /** Returns the requests that the workers served, as a fraction of their capacity. */
        double goodput() {
            return inLine.size() / possible;
        }

        double served(Priority priority) {
            return (double) admitted.getOrDefault(priority, 0) / asked.getOrDefault(priority, 1);
        }

        double refused() {
            return 1 - served(Priority.NORMAL);
        }

        /** Returns the 99th percentile of the total latency of all requests. */
        double slowestOfAHundred() {
            return slowestOfAHundred(latencies);
        }

        /** Returns the 99th percentile of the queueing and working time of requests that need a worker. */
        double slowestOfAHundredInLine() {
            return slowestOfAHundred(inLine);
        }

        private static double slowestOfAHundred(List<Double> times) {
            Collections.sort(times);
            return times.get(times.size() * 99 / 100);
        }
    }

    /** Changes the workload of future requests. */
    void change(Function<Random, Need> next) {
        requests = next;
    }

    /** Runs normal-priority requests. {@code demand} is a fraction of the capacity. */
    Result run(double seconds, double demand) {
        return run(seconds, Map.of(Priority.NORMAL, demand));
    }

    /** Runs requests of several priorities. Each {@code demand} is a fraction of the capacity. */
    Result run(double seconds, Map<Priority, Double> demand) {
        result = new Result(seconds * capacity);
        double end = now + seconds;
        demand.forEach((priority, share) -> arriveAfterPause(priority, share * capacity, end));
        while (!events.isEmpty() && events.element().at <= end) {
            Event next = events.remove();
            now = next.at;
            next.happens.run();
        }
        now = end;
        return result;
    }

    private void arriveAfterPause(Priority priority, double perSecond, double end) {
        double arrival = now - Math.log(1 - random.nextDouble()) / perSecond;
        if (arrival <= end) {
            events.add(new Event(arrival, () -> {
                arrive(priority);
                arriveAfterPause(priority, perSecond, end);
            }));
        }
    }

    private void arrive(Priority priority) {
        result.asked.merge(priority, 1, Integer::sum);
        Need need = requests.apply(random);
        Optional<LoadShedder.Admitted> admitted =
                shedder.admit(name -> name.equals(Priority.HEADER) ? priority.name() : null);
        admitted.ifPresent(place -> {
            result.admitted.merge(priority, 1, Integer::sum);
            Job job = new Job(place, priority, now, need);
            events.add(new Event(now + need.waiting, () -> ready(job)));
        });
    }

    private void ready(Job job) {
        if (job.need.work == 0) {
            end(job);
        } else if (idle == 0) {
            line.add(job);
        } else {
            idle--;
            work(job);
        }
    }

    private void work(Job job) {
        events.add(new Event(now + job.need.work, () -> {
            result.inLine.add(now - job.arrived - job.need.waiting);
            end(job);
            idle++;
            if (!line.isEmpty()) {
                idle--;
                work(line.remove());
            }
        }));
    }

    /** Completes a request with a status such as 404, which must count like any other completion. */
    private void end(Job job) {
        result.latencies.add(now - job.arrived);
        job.admitted.end(404);
    }

    @Override
    public long nanoTime() {
        return (long) (now * 1e9) - 90_000_000_000L;
    }

    @Override
    public long currentTimeMillis() {
        return (long) (now * 1e3);
    }
}
