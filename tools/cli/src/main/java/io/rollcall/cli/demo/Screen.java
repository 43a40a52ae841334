package io.rollcall.cli.demo;

import io.rollcall.DiscoveredService;
import io.rollcall.cli.demo.EventTimeline.Observation;
import io.rollcall.cli.terminal.LiveDisplay;
import io.rollcall.cli.terminal.Table;
import io.rollcall.model.ServiceSnapshot;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Displays the demo's progress. In a terminal, the progress is a live table. If the output is redirected, one line is
 * printed per second.
 *
 * <p><em>Concurrency:</em> a dedicated thread draws the frames. Closing the screen waits for the last frame.
 */
final class Screen implements AutoCloseable {
    private static final long FRAME_MILLIS = 200;
    private static final long LINE_MILLIS = 1_000;
    private static final int BAR_WIDTH = 24;

    private final PrintWriter out;
    private final boolean live;
    private final int calls;
    private final CallTally tally;
    private final EventTimeline timeline;
    private final DiscoveredService service;
    private final ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();
    private final LiveDisplay display;
    private final Set<String> printedEvents = new HashSet<>();

    Screen(
            PrintWriter out,
            boolean live,
            int calls,
            CallTally tally,
            EventTimeline timeline,
            DiscoveredService service) {
        this.out = out;
        this.display = new LiveDisplay(out);
        this.live = live;
        this.calls = calls;
        this.tally = tally;
        this.timeline = timeline;
        this.service = service;
    }

    void start() {
        long period = live ? FRAME_MILLIS : LINE_MILLIS;
        scheduler.scheduleAtFixedRate(this::draw, period, period, TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        scheduler.execute(this::draw);
        scheduler.shutdown();
        try {
            scheduler.awaitTermination(1, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    void draw() {
        if (live) {
            display.draw(frame());
        } else {
            // The caller may detect a later event before an earlier one.
            events().stream().filter(printedEvents::add).forEach(out::println);
            out.println("  " + progress());
        }
        out.flush();
    }

    private List<String> frame() {
        ServiceSnapshot snapshot = service.snapshot();
        Table table = new Table("INSTANCE", "VERSION", "ENV", "ZONE", "WEIGHT", "STATUS", "RESPONSES", "SHARE");
        int totalResponses = Math.max(1, tally.calls() - tally.failures());
        for (DemoMember member : DemoMember.ALL) {
            int responses = tally.responsesOf(member.id());
            String bar = "█".repeat(Math.round((float) BAR_WIDTH * responses / totalResponses));
            String share = String.format(Locale.ROOT, "%5.1f %% %s", 100.0 * responses / totalResponses, bar);
            table.row(
                    member.id(),
                    member.version(),
                    member.env(),
                    member.zone(),
                    member.weight(),
                    status(member, snapshot),
                    responses,
                    share);
        }
        List<String> lines = new ArrayList<>(table.lines());
        lines.add("");
        lines.add(progress());
        lines.addAll(events());
        return lines;
    }

    private String progress() {
        return tally.calls() + " of " + calls + " requests, " + tally.failures() + " failed";
    }

    /**
     * Returns one line for each event that the caller has already observed. Other events are left out, because their
     * detection time is not known yet and a printed line cannot be changed.
     */
    private List<String> events() {
        return timeline.list().stream()
                .filter(Observation::isSeen)
                .map(e -> e.instance() + " " + e.what() + ": detected after " + e.formatDelay() + " by "
                        + e.formatMechanism())
                .toList();
    }

    /** Returns the instance's status from the caller's perspective. An ejected instance is still registered. */
    private String status(DemoMember member, ServiceSnapshot snapshot) {
        return snapshot.instances().stream()
                .filter(instance -> instance.id().equals(member.id()))
                .map(instance -> timeline.isSeenDead(member.id())
                        ? "EJECTED"
                        : instance.status().name())
                .findFirst()
                .orElse("-");
    }
}
