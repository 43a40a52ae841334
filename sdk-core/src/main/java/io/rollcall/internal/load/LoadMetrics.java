package io.rollcall.internal.load;

import io.rollcall.registry.internal.json.Json;
import io.rollcall.registry.internal.protobuf.Field;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import okio.Buffer;
import tools.jackson.databind.JsonNode;

/** Parses ORCA load reports from response headers in the TEXT, JSON and BIN formats. Invalid data is ignored. */
public final class LoadMetrics {
    private static final int MAX_LENGTH = 8_192;
    private static final String NAMED = "named_metrics";
    /** Maps protobuf field numbers to metric names. */
    private static final Map<Integer, String> FIELDS = Map.of(
            1, "cpu_utilization", 2, "mem_utilization", 6, "rps_fractional", 7, "eps", 9, "application_utilization");

    private static final int NAMED_FIELD = 8;

    private LoadMetrics() {}

    /** Parses a header value into metrics by name. Returns an empty map if the value has no valid metrics. */
    public static Map<String, Double> of(String header) {
        String value = header.strip();
        if (value.startsWith("JSON ") || value.startsWith("{")) {
            return json(value.substring(value.indexOf('{') < 0 ? 0 : value.indexOf('{')));
        }
        return value.startsWith("BIN ") ? ofMessage(value.substring(4)) : text(value.replaceFirst("^TEXT ", ""));
    }

    /**
     * Parses the TEXT format, such as {@code cpu_utilization=0.62, named_metrics.queue=3}. A colon is also accepted as
     * the separator.
     */
    private static Map<String, Double> text(String value) {
        Map<String, Double> metrics = new HashMap<>();
        if (value.length() <= MAX_LENGTH) {
            for (String pair : value.split(",", -1)) {
                String[] parts = pair.split("[=:]", 2);
                if (parts.length == 2) {
                    add(metrics, parts[0].strip(), number(parts[1].strip()));
                }
            }
        }
        return metrics;
    }

    private static double number(String text) {
        try {
            return Double.parseDouble(text);
        } catch (NumberFormatException e) {
            return Double.NaN;
        }
    }

    private static Map<String, Double> json(String value) {
        Map<String, Double> metrics = new HashMap<>();
        if (value.length() <= MAX_LENGTH) {
            try {
                JsonNode object = Json.object(value.getBytes(StandardCharsets.UTF_8));
                object.properties()
                        .forEach(field ->
                                add(metrics, field.getKey(), field.getValue().asDouble(Double.NaN)));
                object.path(NAMED)
                        .properties()
                        .forEach(field -> add(
                                metrics,
                                NAMED + "." + field.getKey(),
                                field.getValue().asDouble(Double.NaN)));
            } catch (IOException e) {
                return Map.of();
            }
        }
        return metrics;
    }

    /** Parses a Base64-encoded {@code xds.data.orca.v3.OrcaLoadReport} message into metrics by name. */
    public static Map<String, Double> ofMessage(String base64) {
        Map<String, Double> metrics = new HashMap<>();
        if (base64.length() <= MAX_LENGTH) {
            try {
                Buffer message = new Buffer().write(Base64.getDecoder().decode(base64.strip()));
                while (!message.exhausted()) {
                    Field field = Field.next(message);
                    if (field.number() == NAMED_FIELD) {
                        add(metrics, NAMED + "." + field.part(1).readUtf8(), Field.real(field.part(2)));
                    } else {
                        add(metrics, FIELDS.getOrDefault(field.number(), ""), Field.real(field.content()));
                    }
                }
            } catch (IOException | IllegalArgumentException e) {
                return Map.of();
            }
        }
        return metrics;
    }

    private static void add(Map<String, Double> metrics, String name, double value) {
        if (!name.isEmpty() && value >= 0 && value < Double.POSITIVE_INFINITY) {
            metrics.put(name, value);
        }
    }
}
