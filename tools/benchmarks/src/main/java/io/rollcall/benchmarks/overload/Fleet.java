package io.rollcall.benchmarks.overload;

import io.rollcall.benchmarks.machine.ServerProcess;
import io.rollcall.benchmarks.machine.Workers;
import io.rollcall.time.TimeSource;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** The instances of one service, each in a separate process. This class is not thread-safe. */
final class Fleet implements AutoCloseable {
    /** The share of its nominal capacity that a fleet with warm JVMs reaches. */
    static final double WARM_SHARE = 0.95;

    private static final int MAX_SATURATIONS = 20;
    private static final Duration SATURATION = Duration.ofSeconds(3);
    private static final double WARM_UP_LOAD = 0.8;
    private static final Duration WARM_UP = Duration.ofSeconds(8);

    private final List<ServerProcess> processes = new ArrayList<>();
    private final Work work;

    private Fleet(Work work) {
        this.work = work;
    }

    /**
     * Starts the instances and warms up their JVMs. The first instance responds with 429 to some requests for
     * {@code /limited} and {@code /every-third}.
     *
     * @param work the CPU work for each call
     */
    static Fleet startAndWarmUp(int instances, Work work) throws Exception {
        Fleet fleet = new Fleet(work);
        try (Caller caller = new PickingCaller("warm-up", new Picker.RoundRobin())) {
            for (int i = 0; i < instances; i++) {
                fleet.processes.add(ServerProcess.start(Instance.class, fleet.work.documents(), i == 0));
            }
            caller.update(fleet.ports());
            new Traffic(WARM_UP_LOAD * instances * Instance.CAPACITY, WARM_UP)
                    .run(() -> caller.call(Instance.SHEDDING_PATH), new Traffic.Outcome());
            return fleet;
        } catch (Exception e) {
            fleet.close();
            throw e;
        }
    }

    /** Saturates the instances until their JVMs are warm, and returns the requests per second that they then serve. */
    double saturateUntilWarm() throws Exception {
        double capacity = 0;
        for (int i = 0; i < MAX_SATURATIONS && capacity < WARM_SHARE * processes.size() * Instance.CAPACITY; i++) {
            capacity = measureCapacity();
        }
        return capacity;
    }

    private double measureCapacity() throws Exception {
        TimeSource time = TimeSource.system();
        AtomicInteger calls = new AtomicInteger();
        long startNanos = time.nanoTime();
        try (Caller caller = new PickingCaller("capacity", new Picker.RoundRobin())) {
            caller.update(ports());
            Workers.run(3 * processes.size() * Instance.WORKERS, _ -> {
                while (time.nanoTime() - startNanos < SATURATION.toNanos()) {
                    calls.addAndGet(Traffic.callForStatus(() -> caller.call(Instance.QUEUEING_PATH)) == 200 ? 1 : 0);
                }
            });
        }
        return calls.get() / ((time.nanoTime() - startNanos) / 1e9);
    }

    /** Returns the typical CPU time of a call, in milliseconds. */
    double workMillis() throws IOException {
        return Counts.fetch(ports().get(0)).second() / 1e6;
    }

    /** Gives each instance a new load shedder. */
    void resetLoadShedders() throws IOException {
        for (int port : ports()) {
            URI.create("http://127.0.0.1:" + port + Instance.RESET_PATH)
                    .toURL()
                    .openStream()
                    .close();
        }
    }

    /** Starts an additional instance, which the caller must close. */
    ServerProcess startInstance() throws IOException {
        return ServerProcess.start(Instance.class, work.documents(), false);
    }

    /** Adds an instance to the fleet and returns its port. */
    int addInstance() throws IOException {
        processes.add(startInstance());
        return processes.get(processes.size() - 1).port();
    }

    void kill(Collection<Integer> ports) {
        processes.stream().filter(process -> ports.contains(process.port())).forEach(ServerProcess::close);
        processes.removeIf(process -> ports.contains(process.port()));
    }

    List<Integer> ports() {
        return processes.stream().map(ServerProcess::port).toList();
    }

    @Override
    public void close() {
        processes.forEach(ServerProcess::close);
    }
}
