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
    private final ChildProcess killed;
    private final List<UserService> running = new CopyOnWriteArrayList<>();

    private DemoFleet(String registry, EventTimeline timeline, ChildProcess killed) {
        this.registry = registry;
        this.timeline = timeline;
        this.killed = killed;
    }

    /** Starts the initial instances, which register in the background. */
    static DemoFleet start(String registry, EventTimeline timeline) {
        DemoFleet fleet = new DemoFleet(registry, timeline, ChildProcess.start(registry));
        DemoMember.FIRST.stream()
                .filter(member -> !member.equals(DemoMember.KILLED))
                .forEach(member -> fleet.running.add(UserService.start(member, registry)));
        return fleet;
    }

    void kill() {
        timeline.record(EventTimeline.KILLED, DemoMember.KILLED.id());
        killed.kill();
    }

    void drain() {
        timeline.record(EventTimeline.DRAINED, DemoMember.DRAINED.id());
        List<UserService> drained = running.stream()
                .filter(instance -> instance.member().equals(DemoMember.DRAINED))
                .toList();
        running.removeAll(drained);
        drained.forEach(UserService::close);
    }

    void join() {
        timeline.record(EventTimeline.JOINED, DemoMember.JOINING.id());
        running.add(UserService.start(DemoMember.JOINING, registry));
    }

    /** Shuts down the instances gracefully and in parallel. */
    @Override
    public void close() {
        killed.close();
        running.parallelStream().forEach(UserService::close);
        running.clear();
    }
}
