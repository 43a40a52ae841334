package io.rollcall.cli;

import io.rollcall.Rollcall;
import io.rollcall.RollcallBuilder;
import io.rollcall.cli.terminal.Table;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Compares the instances in two registries, to verify a migration. */
@Command(
        name = "compare",
        description =
                "Lists the instances that are up in only one of two registries. Exits with 0 if both have the same instances and are not empty.",
        sortOptions = false)
final class CompareCommand extends ReadingCommand implements Callable<Integer> {
    /** Consul lists its own servers under this service name. Consul's servers are not part of a migration. */
    private static final String CONSUL_SERVICE = "consul";

    @Parameters(paramLabel = "URL", description = "The URL of the second registry, including any credentials.")
    private String otherUrl = "";

    @Mixin
    private IgnoreOption ignoredServices = new IgnoreOption();

    @Override
    public Integer call() {
        Fleet firstFleet = Fleet.load(registry.builder(), ignoredServices);
        Fleet secondFleet =
                Fleet.load(registry.addTrustedCertificate(Rollcall.builder().registry(otherUrl)), ignoredServices);
        if (firstFleet.registry.equals(secondFleet.registry)) {
            throw new IllegalArgumentException(
                    "URL: " + secondFleet.registry + " (expected: another registry than --registry)");
        }
        int upCount = firstFleet.instances.size();
        List<Row> rows = Stream.concat(firstFleet.missingFrom(secondFleet), secondFleet.missingFrom(firstFleet))
                .toList();
        output.print(
                rows,
                () -> rows.isEmpty()
                        ? upCount + " instances are up in both " + firstFleet.registry + " and " + secondFleet.registry
                        : formatTable(rows));
        return rows.isEmpty() && upCount > 0 ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    private static String formatTable(List<Row> rows) {
        Table table = new Table("SERVICE", "INSTANCE", "ADDRESS", "UP ONLY IN");
        rows.forEach(row -> table.row(row.service(), row.id(), row.address(), row.registry()));
        return table.toString();
    }

    /** An instance that is up in only one registry. {@code --json} prints a list of these rows. */
    record Row(String service, String id, String address, String registry) {}

    /** All instances that are up in a registry. */
    private record Fleet(String registry, List<ServiceInstance> instances) {
        static Fleet load(RollcallBuilder connection, IgnoreOption ignoredServices) {
            try (Rollcall rollcall = withoutWatches(connection.build())) {
                return new Fleet(
                        rollcall.discoveryRegistries().get(0),
                        rollcall.services().stream()
                                .filter(name -> !name.equals(CONSUL_SERVICE) && !ignoredServices.contains(name))
                                .flatMap(name -> rollcall.service(name).instances().stream())
                                .filter(instance -> instance.status() == InstanceStatus.UP)
                                .toList());
            }
        }

        Stream<Row> missingFrom(Fleet other) {
            Set<String> otherKeys =
                    other.instances.stream().flatMap(Fleet::matchKeys).collect(Collectors.toSet());
            return instances.stream()
                    .filter(instance -> matchKeys(instance).noneMatch(otherKeys::contains))
                    .map(instance -> new Row(instance.service(), instance.id(), instance.authority(), registry));
        }

        /**
         * Two instances match if they have the same ID or the same address. Clients that read both registries use the
         * same rule.
         */
        private static Stream<String> matchKeys(ServiceInstance instance) {
            return Stream.of(instance.id(), instance.authority()).map(name -> instance.service() + " " + name);
        }
    }
}
