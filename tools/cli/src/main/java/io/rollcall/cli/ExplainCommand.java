package io.rollcall.cli;

import io.rollcall.DiscoveredService;
import io.rollcall.Rollcall;
import io.rollcall.loadbalancer.Explanation;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.util.RawValue;

/** Explains which instance a call would go to. */
@Command(
        name = "explain",
        description =
                "Explains which instance a new client with default policies would call, and why other instances are excluded."
                        + " For a running application, use /actuator/rollcall/explain/SERVICE in Spring, or explain() in Java.",
        sortOptions = false)
final class ExplainCommand extends ReadingCommand implements Runnable {
    @Parameters(paramLabel = "SERVICE", description = "The service name.")
    private String service = "";

    @Mixin
    private HeaderOption headers = new HeaderOption();

    @Override
    public void run() {
        try (Rollcall rollcall = withoutWatches(registry.connectAsCaller())) {
            DiscoveredService discoveredService = rollcall.service(service);
            registry.requireInstances(discoveredService);
            Explanation explanation = discoveredService.explain(headers.asContext());
            output.print(new RawValue(explanation.toJson()), explanation::toString);
        }
    }
}
