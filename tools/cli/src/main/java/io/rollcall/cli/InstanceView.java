package io.rollcall.cli;

import io.rollcall.cli.terminal.Table;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.Metadata;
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

    static InstanceView of(ServiceInstance instance) {
        return new InstanceView(
                instance.id(),
                instance.service(),
                instance.host(),
                instance.port(),
                instance.secure(),
                instance.status(),
                instance.version(),
                instance.env(),
                instance.zone(),
                instance.weight(),
                instance.generation(),
                instance.registeredAt(),
                new TreeMap<>(instance.metadata()));
    }

    static Table table(ServiceSnapshot snapshot) {
        Table table = new Table("INSTANCE", "ADDRESS", "STATUS", "VERSION", "ENV", "ZONE", "WEIGHT", "MORE");
        for (ServiceInstance instance : snapshot.instances()) {
            table.row(
                    instance.id(),
                    (instance.secure() ? "https://" : "") + instance.authority(),
                    instance.status() + unconfirmedSuffix(snapshot.unconfirmed(), instance.id()),
                    orDash(instance.version()),
                    orDash(instance.env()),
                    orDash(instance.zone()),
                    instance.weight(),
                    formatOtherMetadata(instance));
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
    static String formatLine(ServiceInstance instance) {
        return instance.id() + " " + instance.authority() + " " + instance.status() + " "
                + Metadata.maskSecrets(instance.metadata());
    }

    private static String formatOtherMetadata(ServiceInstance instance) {
        List<String> columnKeys = List.of("version", "env", "zone", "weight");
        return Metadata.maskSecrets(instance.metadata()).entrySet().stream()
                .filter(entry -> !columnKeys.contains(entry.getKey()))
                .map(entry -> entry.getKey() + "=" + entry.getValue())
                .collect(Collectors.joining(" "));
    }

    private static String orDash(@Nullable String value) {
        return value == null ? "-" : value;
    }
}
