package io.rollcall.internal.registry.list;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.internal.json.Json;
import io.rollcall.registry.support.InvalidEntries;
import java.net.URI;
import java.util.function.Supplier;
import java.util.stream.Stream;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Parses a service list from a URL such as
 * {@code static:user-service=10.0.0.1:8080,10.0.0.2:8080;order-service=10.0.0.3:9090}.
 */
final class StaticList {
    private StaticList() {}

    /**
     * Parses {@code url}.
     *
     * @throws IllegalArgumentException if the URL is malformed or an instance is invalid
     */
    static Supplier<ServiceList> of(URI url, BackendContext context) {
        ObjectNode document = Json.newObject();
        ObjectNode json = document.putObject("services");
        for (String service : url.getRawSchemeSpecificPart().split(";", -1)) {
            int separatorIndex = service.indexOf('=');
            if (separatorIndex > 0) {
                String name = service.substring(0, separatorIndex);
                if (json.has(name)) {
                    throw new IllegalArgumentException("registry: " + name
                            + " is listed twice (expected: once, with commas between its instances)");
                }
                ArrayNode instances = json.putArray(name);
                Stream.of(service.substring(separatorIndex + 1).split(",", -1))
                        .filter(address -> !address.isBlank())
                        .forEach(instances::add);
            } else if (!service.isBlank()) {
                throw new IllegalArgumentException("registry: \"" + service + "\" (expected: a service and its"
                        + " instances, as in static:user-service=10.0.0.1:8080,10.0.0.2:8080;order-service=…)");
            }
        }
        // Throw at startup if an entry is invalid. Unlike a file, a URL cannot be corrected while the process runs.
        json.properties()
                .forEach(service -> service.getValue().forEach(entry -> InstanceParser.read(service.getKey(), entry)));
        ServiceList list =
                ServiceList.EMPTY.parseNextVersion(document, new InvalidEntries("static:", context.onInvalidEntries()));
        return () -> list;
    }
}
