package io.rollcall.server;

import io.rollcall.time.TimeSource;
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
    private final Random random;
    private final PriorityQueue<Event> events = new PriorityQueue<>(Comparator.comparingDouble(Event::time));
    private final Queue<Double> workerFreeTimes;
    private final double capacity;
    private Function<Random, RequestCost> requests;
    private double now;
    private Result result = new Result(1);

    final LoadShedder shedder = new LoadShedder(20, this);

    /** The waiting time and the working time of a request, in seconds. {@code work} is 0 if no worker is needed. */
    record RequestCost(double waitSeconds, double work) {
        /** Varies both times randomly by up to 50%. */
        static Function<Random, RequestCost> withJitter(double wait, double work) {
            return random -> new RequestCost(wait * (0.5 + random.nextDouble()), work * (0.5 + random.nextDouble()));
        }
    }

    private record Event(double time, Runnable action) {}

    private record Job(LoadShedder.Admitted admission, Priority priority, double arrivalTime, RequestCost cost) {}

    /** Creates a server whose {@code capacity} is given in requests per second. */
    SimulatedServer(int workers, double capacity, Function<Random, RequestCost> requests) {
        this(workers, capacity, requests, 7);
    }

    SimulatedServer(int workers, double capacity, Function<Random, RequestCost> requests, long seed) {
        this.random = new Random(seed);
        this.workerFreeTimes = new PriorityQueue<>(Collections.nCopies(workers, 0.0));
        this.capacity = capacity;
        this.requests = requests;
    }

    /** The statistics of one run. */
    static final class Result {
        private final Map<Priority, Integer> arrivals = new EnumMap<>(Priority.class);
        private final Map<Priority, Integer> admissions = new EnumMap<>(Priority.class);
        private final List<Double> latencies = new ArrayList<>();
        private final List<Double> workerLatencies = new ArrayList<>();
        private final double maxRequests;

        private Result(double maxRequests) {
            this.maxRequests = maxRequests;
        }

        /** Returns the requests that the workers served, as a fraction of their capacity. */
        double goodput() {
            return workerLatencies.size() / maxRequests;
        }

        double admittedShare(Priority priority) {
            return (double) admissions.getOrDefault(priority, 0) / arrivals.getOrDefault(priority, 1);
        }

        double rejectedShare() {
            return 1 - admittedShare(Priority.NORMAL);
        }

        /** Returns the fraction of the completed requests that took longer than {@code seconds}. */
        double slowShare(double seconds) {
            return (double) latencies.stream()
                            .filter(latency -> latency > seconds)
                            .count()
                    / latencies.size();
        }

        /** Returns the 99th percentile of the total latency of all requests. */
        double p99() {
            return p99(latencies);
        }

        /** Returns the 99th percentile of the queueing and working time of requests that need a worker. */
        double workerP99() {
            return p99(workerLatencies);
        }

        private static double p99(List<Double> times) {
            Collections.sort(times);
            return times.get(times.size() * 99 / 100);
        }
    }

    /** Returns the virtual time since the server was created. */
    double elapsedSeconds() {
        return now;
    }

    /** Changes the workload of future requests. */
    void setWorkload(Function<Random, RequestCost> workload) {
        requests = workload;
    }

    /** Runs normal-priority requests. {@code demand} is a fraction of the capacity. */
    Result run(double seconds, double demand) {
        return run(seconds, Map.of(Priority.NORMAL, demand));
    }

    /** Runs requests of several priorities. Each {@code demand} is a fraction of the capacity. */
    Result run(double seconds, Map<Priority, Double> demand) {
        result = new Result(seconds * capacity);
        double end = now + seconds;
        demand.forEach((priority, share) -> scheduleArrival(priority, share * capacity, end));
        while (!events.isEmpty() && events.element().time <= end) {
            Event next = events.remove();
            now = next.time;
            next.action.run();
        }
        now = end;
        return result;
    }

    private void scheduleArrival(Priority priority, double perSecond, double end) {
        double arrival = now - Math.log(1 - random.nextDouble()) / perSecond;
        if (arrival <= end) {
            events.add(new Event(arrival, () -> {
                onArrival(priority);
                scheduleArrival(priority, perSecond, end);
            }));
        }
    }

    private void onArrival(Priority priority) {
        result.arrivals.merge(priority, 1, Integer::sum);
        RequestCost cost = requests.apply(random);
        Optional<LoadShedder.Admitted> admission =
                shedder.admit(name -> name.equals(Priority.HEADER) ? priority.name() : null);
        admission.ifPresent(permit -> {
            result.admissions.merge(priority, 1, Integer::sum);
            Job job = new Job(permit, priority, now, cost);
            events.add(new Event(now + cost.waitSeconds, () -> dispatchJob(job)));
        });
    }

    private void dispatchJob(Job job) {
        if (job.cost.work == 0) {
            completeJob(job);
            return;
        }
        double end = Math.max(now, workerFreeTimes.remove()) + job.cost.work;
        workerFreeTimes.add(end);
        events.add(new Event(end, () -> {
            result.workerLatencies.add(now - job.arrivalTime - job.cost.waitSeconds);
            completeJob(job);
        }));
    }

    /** Completes a request with a status such as 404, which must count like any other completion. */
    private void completeJob(Job job) {
        result.latencies.add(now - job.arrivalTime);
        job.admission.end(404);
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
