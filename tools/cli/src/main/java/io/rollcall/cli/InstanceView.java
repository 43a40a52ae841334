package io.rollcall.cli;

import io.rollcall.cli.terminal.Table;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import io.rollcall.model.ServiceSnapshot;
import io.rollcall.model.UnconfirmedInstances;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** An instance as commands print it. The record components are the keys in {@code --json} output. */
record InstanceView(
        String id,
        String service,
        String host,
        int port,
        boolean secure,
        InstanceStatus status,
        @Nullable String version,
        @Nullable String env,
        @Nullable String zone,
        int weight,
        long generation,
        long registeredAt,
        Map<String, String> metadata) {

    static InstanceView of(ServiceInstance i) {
        return new InstanceView(
                i.id(),
                i.service(),
                i.host(),
                i.port(),
                i.secure(),
                i.status(),
                i.version(),
                i.env(),
                i.zone(),
                i.weight(),
                i.generation(),
                i.registeredAt(),
                new TreeMap<>(i.metadata()));
    }

    static Table table(ServiceSnapshot snapshot) {
        Table table = new Table("INSTANCE", "ADDRESS", "STATUS", "VERSION", "ENV", "ZONE", "WEIGHT", "MORE");
        for (ServiceInstance i : snapshot.instances()) {
            table.row(
                    i.id(),
                    (i.secure() ? "https://" : "") + i.authority(),
                    i.status() + unconfirmedSuffix(snapshot.unconfirmed(), i.id()),
                    orDash(i.version()),
                    orDash(i.env()),
                    orDash(i.zone()),
                    i.weight(),
                    more(i));
        }
        snapshot.invalidEntries()
                .forEach(entry -> table.row(entry.id(), "-", "ignored", "-", "-", "-", 0, entry.reason()));
        return table;
    }

    private static String unconfirmedSuffix(UnconfirmedInstances unconfirmed, String id) {
        if (unconfirmed.suspects().contains(id)) {
            return " (suspect)";
        }
        return unconfirmed.retained().contains(id) ? " (retained)" : "";
    }

    /** Formats an instance as one line with its ID, address, status and metadata. */
    static String line(ServiceInstance i) {
        return i.id() + " " + i.authority() + " " + i.status() + " " + new TreeMap<>(i.metadata());
    }

    private static String more(ServiceInstance instance) {
        List<String> shown = List.of("version", "env", "zone", "weight");
        return new TreeMap<>(instance.metadata())
                .entrySet().stream()
                        .filter(entry -> !shown.contains(entry.getKey()))
                        .map(entry -> entry.getKey() + "=" + entry.getValue())
                        .collect(Collectors.joining(" "));
    }

    private static String orDash(@Nullable String value) {
        return value == null ? "-" : value;
    }
}
