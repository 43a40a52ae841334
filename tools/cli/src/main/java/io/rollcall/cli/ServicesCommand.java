package io.rollcall.cli;

import io.rollcall.Rollcall;
import io.rollcall.cli.terminal.Table;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceSnapshot;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists the services of a registry. */
@Command(name = "services", description = "Lists the services and their instance counts.", sortOptions = false)
final class ServicesCommand extends ReadingCommand implements Runnable {
    @Mixin
    private IgnoreOption ignoredServices = new IgnoreOption();

    @Override
    public void run() {
        try (Rollcall rollcall = withoutWatches(registry.connect())) {
            List<Row> rows = rollcall.services().stream()
                    .filter(name -> !ignoredServices.contains(name))
                    .map(name -> Row.of(rollcall.service(name).snapshot()))
                    .toList();
            output.print(new Listing(registry.toString(), rows), () -> formatTable(rows));
        }
    }

    private String formatTable(List<Row> rows) {
        if (rows.isEmpty()) {
            return "No service is registered at " + registry + ".";
        }
        Table table = new Table("SERVICE", "INSTANCES", "UP");
        rows.forEach(row -> table.row(row.name(), row.instances(), row.up()));
        return table.toString();
    }

    /** The output of {@code --json}. */
    record Listing(String registry, List<Row> services) {}

    record Row(String name, int instances, long up) {
        static Row of(ServiceSnapshot snapshot) {
            long up = snapshot.instances().stream()
                    .filter(instance -> instance.status() == InstanceStatus.UP)
                    .count();
            return new Row(snapshot.service(), snapshot.instances().size(), up);
        }
    }
}
