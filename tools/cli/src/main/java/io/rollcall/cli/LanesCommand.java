package io.rollcall.cli;

import static java.util.stream.Collectors.groupingBy;

import io.rollcall.Rollcall;
import io.rollcall.cli.terminal.Table;
import io.rollcall.model.Metadata;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;

/**
 * Lists the lanes. A lane is a preview environment that runs its own version of some services and shares all other
 * services with the main deployment.
 */
@Command(
        name = "lanes",
        description = "Lists the lanes (preview environments) and their instances.",
        sortOptions = false)
final class LanesCommand extends ReadingCommand implements Runnable {
    @Override
    public void run() {
        try (Rollcall rollcall = withoutWatches(registry.connect())) {
            Map<String, List<InstanceView>> lanes = rollcall.services().stream()
                    .flatMap(name -> rollcall.service(name).instances().stream())
                    .filter(instance -> instance.metadata(Metadata.LANE) != null)
                    .map(InstanceView::of)
                    .collect(groupingBy(i -> i.metadata().get(Metadata.LANE), TreeMap::new, Collectors.toList()));
            output.print(new Listing(registry.toString(), lanes), () -> formatTable(lanes));
        }
    }

    private String formatTable(Map<String, List<InstanceView>> lanes) {
        if (lanes.isEmpty()) {
            return "No instance at " + registry + " is in a lane.";
        }
        Table table = new Table("LANE", "SERVICE", "INSTANCE", "ADDRESS", "STATUS");
        lanes.forEach((lane, instances) ->
                instances.forEach(i -> table.row(lane, i.service(), i.id(), i.host() + ":" + i.port(), i.status())));
        return table.toString();
    }

    /** The output of {@code --json}. */
    record Listing(String registry, Map<String, List<InstanceView>> lanes) {}
}
