package io.rollcall.cli;

import io.rollcall.Rollcall;
import io.rollcall.model.ServiceSnapshot;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Lists the instances of a service. */
@Command(name = "instances", description = "Lists the instances of a service.", sortOptions = false)
final class InstancesCommand extends ReadingCommand implements Runnable {
    @Parameters(paramLabel = "SERVICE", description = "The service name.")
    private String service = "";

    @Override
    public void run() {
        try (Rollcall rollcall = withoutWatches(registry.connect())) {
            ServiceSnapshot snapshot = registry.requireInstances(rollcall.service(service));
            output.print(
                    Listing.of(snapshot), () -> InstanceView.table(snapshot).toString());
        }
    }

    /** The output of {@code --json}. */
    record Listing(String service, long revision, List<InstanceView> instances, Set<String> suspects) {
        static Listing of(ServiceSnapshot snapshot) {
            return new Listing(
                    snapshot.service(),
                    snapshot.revision(),
                    snapshot.instances().stream().map(InstanceView::of).toList(),
                    new TreeSet<>(snapshot.unconfirmed().suspects()));
        }
    }
}
