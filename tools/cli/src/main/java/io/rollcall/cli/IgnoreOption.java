package io.rollcall.cli;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The {@code --ignore} option. It ignores case, because Eureka's console shows names in upper case. */
final class IgnoreOption {
    @Option(names = "--ignore", paramLabel = "SERVICE", description = "A service to omit. May be repeated.")
    private List<String> services = new ArrayList<>();

    boolean contains(String service) {
        return services.stream().anyMatch(service::equalsIgnoreCase);
    }
}
