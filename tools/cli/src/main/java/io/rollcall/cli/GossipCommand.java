package io.rollcall.cli;

import io.rollcall.cli.terminal.EscapeCodes;
import io.rollcall.cli.terminal.LiveDisplay;
import io.rollcall.cli.terminal.Output;
import io.rollcall.cli.terminal.Table;
import io.rollcall.cli.terminal.Termination;
import io.rollcall.gossip.FleetMembers;
import io.rollcall.gossip.FleetMembers.Row;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows the members of a gossip cluster until the user presses Ctrl-C. */
@Command(
        name = "gossip",
        description = {
            "Joins a gossip cluster and shows its members and services.",
            "In a terminal, the table updates in place. Otherwise, the table is printed after each change."
        },
        sortOptions = false)
final class GossipCommand implements Callable<Integer> {
    private static final long REFRESH_INTERVAL_MILLIS = 500;
    /** The maximum number of table rows. A table that is taller than the terminal cannot be redrawn in place. */
    private static final int MAX_ROWS = 30;

    @Option(
            names = "--join",
            paramLabel = "HOSTS",
            defaultValue = "",
            description = {
                "The seed members, as in a gossip:// URL:",
                "10.0.0.1,seeds.example?keyFile=FILE. Default: the members on this machine."
            })
    private String seeds = "";

    @Mixin
    private Output output = new Output();

    private List<String> printedState = List.of();

    @Override
    public Integer call() throws IOException {
        URI clusterUrl = URI.create("gossip://" + (seeds.matches("[^?]+.*") ? seeds : "/" + seeds));
        try (Termination termination = Termination.installHook();
                FleetMembers members = FleetMembers.join(clusterUrl)) {
            LiveDisplay display = new LiveDisplay(output.out());
            boolean isLive = EscapeCodes.mode().enabled() && !output.json();
            do {
                List<Row> rows = members.rows();
                if (isLive) {
                    display.draw(formatLines(rows));
                } else {
                    printIfChanged(rows);
                }
            } while (!output.isBroken() && !termination.await(REFRESH_INTERVAL_MILLIS));
        }
        return 0;
    }

    private void printIfChanged(List<Row> rows) {
        List<String> currentState = rows.stream()
                .map(row -> row.name() + row.status() + row.services())
                .toList();
        if (!currentState.equals(printedState)) {
            printedState = currentState;
            output.print(rows, () -> String.join(System.lineSeparator(), formatLines(rows)) + System.lineSeparator());
        }
    }

    private static List<String> formatLines(List<Row> rows) {
        Table members = new Table("MEMBER", "ADDRESS", "STATUS", "FOR", "SERVICES");
        rows.stream()
                .limit(MAX_ROWS)
                .forEach(row -> members.row(
                        row.name(),
                        row.address(),
                        row.status(),
                        row.seconds() + " s",
                        String.join(", ", row.services())));
        Map<String, Long> counts = rows.stream()
                .flatMap(row -> row.services().stream())
                .collect(Collectors.groupingBy(service -> service, TreeMap::new, Collectors.counting()));
        List<String> lines = new ArrayList<>(members.lines());
        if (rows.size() > MAX_ROWS) {
            lines.add("… " + (rows.size() - MAX_ROWS) + " more");
        }
        lines.add("");
        lines.add(rows.size() + " members; "
                + (counts.isEmpty()
                        ? "no service"
                        : counts.entrySet().stream()
                                .map(entry -> entry.getKey() + ": " + entry.getValue())
                                .collect(Collectors.joining(", "))));
        return lines;
    }
}
