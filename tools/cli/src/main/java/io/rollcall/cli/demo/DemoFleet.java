package io.rollcall.cli.demo;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The demo's instances. The instance that gets killed runs in a child process, and all other instances run in this
 * process.
 *
 * <p><em>Concurrency:</em> thread-safe. The thread that removes an instance from the list of running instances also
 * closes that instance.
 */
final class DemoFleet implements AutoCloseable {
    private final String registry;
    private final EventTimeline timeline;
    private final ChildProcess childProcess;
    private final List<UserService> runningInstances = new CopyOnWriteArrayList<>();

    private DemoFleet(String registry, EventTimeline timeline, ChildProcess childProcess) {
        this.registry = registry;
        this.timeline = timeline;
        this.childProcess = childProcess;
    }

    /** Starts the initial instances, which register in the background. */
    static DemoFleet start(String registry, EventTimeline timeline) {
        DemoFleet fleet = new DemoFleet(registry, timeline, ChildProcess.start(registry));
        DemoMember.INITIAL_MEMBERS.stream()
                .filter(member -> !member.equals(DemoMember.KILLED))
                .forEach(member -> fleet.runningInstances.add(UserService.start(member, registry)));
        return fleet;
    }

    void kill() {
        timeline.record(EventTimeline.KILLED, DemoMember.KILLED.id());
        childProcess.kill();
    }

    void drain() {
        timeline.record(EventTimeline.DRAINED, DemoMember.DRAINED.id());
        List<UserService> drainedInstances = runningInstances.stream()
                .filter(instance -> instance.member().equals(DemoMember.DRAINED))
                .toList();
        runningInstances.removeAll(drainedInstances);
        drainedInstances.forEach(UserService::close);
    }

    void join() {
        timeline.record(EventTimeline.JOINED, DemoMember.JOINING.id());
        runningInstances.add(UserService.start(DemoMember.JOINING, registry));
    }

    /** Shuts down the instances gracefully and in parallel. */
    @Override
    public void close() {
        childProcess.close();
        runningInstances.parallelStream().forEach(UserService::close);
        runningInstances.clear();
    }
}
