package io.rollcall.kubernetes;

import io.rollcall.model.ServiceInstance;
import java.util.List;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The TCP ports of a slice, which apply to all of its endpoints. This class is immutable.
 *
 * @param wanted the name or number of the port to call, or null to choose automatically. The automatic choice is the
 *     port named {@code http} or {@code https}, or else the first port
 */
record SlicePorts(List<Port> ports, @Nullable String wanted) {

    /**
     * A port of a slice.
     *
     * @param secure whether the port uses TLS
     */
    private record Port(String name, int number, boolean secure) {}

    static SlicePorts of(JsonNode slice, @Nullable String wanted) {
        return new SlicePorts(
                StreamSupport.stream(slice.path("ports").spliterator(), false)
                        .filter(port -> port.path("protocol").asString("TCP").equals("TCP"))
                        .filter(port -> port.path("port").isInt())
                        .map(SlicePorts::read)
                        .toList(),
                wanted);
    }

    private static Port read(JsonNode port) {
        String name = port.path("name").asString("");
        String protocol = port.path("appProtocol").asString("");
        boolean secure =
                protocol.equals("https") || protocol.equals("kubernetes.io/wss") || name.matches("https(-.*)?");
        return new Port(name, port.path("port").intValue(), secure);
    }

    /**
     * Adds the main port and all named ports to {@code instance}.
     *
     * @throws IllegalArgumentException if the slice has no suitable port
     */
    void addTo(ServiceInstance.Builder instance) {
        Port main = main();
        instance.port(main.number).secure(main.secure);
        ports.stream().filter(port -> !port.name.isEmpty()).forEach(port -> instance.port(port.name, port.number));
    }

    private Port main() {
        if (wanted != null && wanted.matches("[0-9]{1,5}")) {
            int number = Integer.parseInt(wanted);
            return ports.stream()
                    .filter(port -> port.number == number)
                    .findFirst()
                    .orElse(new Port("", number, false));
        }
        return ports.stream()
                .filter(port -> wanted == null ? port.name.matches("https?") : port.name.equals(wanted))
                .findFirst()
                .or(() -> ports.stream().filter(port -> wanted == null).findFirst())
                .orElseThrow(() -> new IllegalArgumentException(
                        ports.isEmpty()
                                ? "port: the Service has none. Next: add the pod port to the URL, as in ?port=8080"
                                : "port: none of "
                                        + ports.stream().map(Port::name).toList() + " (expected: a TCP port named "
                                        + wanted + ")"));
    }
}
