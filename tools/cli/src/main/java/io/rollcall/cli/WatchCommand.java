package io.rollcall.cli;

import io.rollcall.DiscoveredService;
import io.rollcall.Rollcall;
import io.rollcall.cli.terminal.Termination;
import io.rollcall.event.ServiceChangedEvent;
import io.rollcall.model.ServiceInstance;
import io.rollcall.model.ServiceSnapshot;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * Prints the changes to a service as they happen.
 *
 * <p><em>Concurrency:</em> the command's thread prints the first snapshot, and an SDK thread prints later changes. This
 * object's monitor guards the last printed snapshot, so each change is printed once and in order.
 */
@Command(
        name = "watch",
        description = "Shows the instances of a service, then prints each addition, change and removal.",
        sortOptions = false)
final class WatchCommand extends ReadingCommand implements Runnable {
    private static final long PERIOD_MILLIS = 500;

    @Parameters(
            paramLabel = "SERVICE",
            description = "The service name. The service does not have to be registered yet.")
    private String service = "";

    private ServiceSnapshot shown = ServiceSnapshot.of("none", List.of());

    @Override
    public void run() {
        try (Termination termination = Termination.installHook();
                Rollcall rollcall = registry.connect()) {
            DiscoveredService discovered = rollcall.service(service);
            discovered.snapshot(); // Fail early if the registry is down.
            shown = ServiceSnapshot.of(service, List.of());
            output.message("watching " + service + " at " + registry + " (press Ctrl-C to stop)");
            discovered.onChange(change -> show(discovered));
            show(discovered);
            while (!output.isBroken() && !termination.isRequested()) {
                termination.await(PERIOD_MILLIS);
            }
        }
    }

    private synchronized void show(DiscoveredService discovered) {
        ServiceSnapshot now = discovered.snapshot();
        ServiceChangedEvent change = ServiceChangedEvent.between(shown, now);
        shown = now;
        change.added().forEach(instance -> show("added", now, instance));
        change.changed().forEach(instance -> show("changed", now, instance));
        change.removed().forEach(instance -> show("removed", now, instance));
    }

    private void show(String what, ServiceSnapshot now, ServiceInstance instance) {
        output.print(
                new Change(what, now.revision(), InstanceView.of(instance)),
                () -> String.format(Locale.ROOT, "%-8s %s", what, InstanceView.line(instance)));
    }

    /** The output of {@code --json} for each change. */
    record Change(String what, long revision, InstanceView instance) {}
}
