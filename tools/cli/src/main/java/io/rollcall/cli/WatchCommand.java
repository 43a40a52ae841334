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
    private static final long POLL_INTERVAL_MILLIS = 500;

    @Parameters(
            paramLabel = "SERVICE",
            description = "The service name. The service does not have to be registered yet.")
    private String service = "";

    private ServiceSnapshot printedSnapshot = ServiceSnapshot.of("none", List.of());

    @Override
    public void run() {
        try (Termination termination = Termination.installHook();
                Rollcall rollcall = registry.connect()) {
            DiscoveredService discoveredService = rollcall.service(service);
            discoveredService.snapshot(); // Fail early if the registry is down.
            printedSnapshot = ServiceSnapshot.of(service, List.of());
            output.message("watching " + service + " at " + registry + " (press Ctrl-C to stop)");
            discoveredService.onChange(change -> printChanges(discoveredService));
            printChanges(discoveredService);
            while (!output.isBroken() && !termination.isRequested()) {
                termination.await(POLL_INTERVAL_MILLIS);
            }
        }
    }

    private synchronized void printChanges(DiscoveredService discoveredService) {
        ServiceSnapshot snapshot = discoveredService.snapshot();
        ServiceChangedEvent change = ServiceChangedEvent.between(printedSnapshot, snapshot);
        printedSnapshot = snapshot;
        change.added().forEach(instance -> printChange("added", snapshot, instance));
        change.changed().forEach(instance -> printChange("changed", snapshot, instance));
        change.removed().forEach(instance -> printChange("removed", snapshot, instance));
    }

    private void printChange(String changeType, ServiceSnapshot snapshot, ServiceInstance instance) {
        output.print(
                new Change(changeType, snapshot.revision(), InstanceView.of(instance)),
                () -> String.format(Locale.ROOT, "%-8s %s", changeType, InstanceView.formatLine(instance)));
    }

    /** The output of {@code --json} for each change. */
    record Change(String what, long revision, InstanceView instance) {}
}
