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
    private static final String NAMED_METRICS = "named_metrics";
    /** Maps protobuf field numbers to metric names. */
    private static final Map<Integer, String> NAMES_BY_FIELD = Map.of(
            1, "cpu_utilization", 2, "mem_utilization", 6, "rps_fractional", 7, "eps", 9, "application_utilization");

    private static final int NAMED_METRICS_FIELD = 8;

    private LoadMetrics() {}

    /** Parses a header value into metrics by name. Returns an empty map if the value has no valid metrics. */
    public static Map<String, Double> parse(String header) {
        String value = header.strip();
        if (value.startsWith("JSON ") || value.startsWith("{")) {
            return parseJson(value.substring(value.indexOf('{') < 0 ? 0 : value.indexOf('{')));
        }
        return value.startsWith("BIN ") ? parseBinary(value.substring(4)) : parseText(value.replaceFirst("^TEXT ", ""));
    }

    /**
     * Parses the TEXT format, such as {@code cpu_utilization=0.62, named_metrics.queue=3}. A colon is also accepted as
     * the separator.
     */
    private static Map<String, Double> parseText(String value) {
        Map<String, Double> metrics = new HashMap<>();
        if (value.length() <= MAX_LENGTH) {
            for (String pair : value.split(",", -1)) {
                String[] parts = pair.split("[=:]", 2);
                if (parts.length == 2) {
                    putIfValid(metrics, parts[0].strip(), parseNumber(parts[1].strip()));
                }
            }
        }
        return metrics;
    }

    private static double parseNumber(String text) {
        try {
            return Double.parseDouble(text);
        } catch (NumberFormatException e) {
            return Double.NaN;
        }
    }

    private static Map<String, Double> parseJson(String value) {
        Map<String, Double> metrics = new HashMap<>();
        if (value.length() <= MAX_LENGTH) {
            try {
                JsonNode object = Json.object(value.getBytes(StandardCharsets.UTF_8));
                object.properties()
                        .forEach(field -> putIfValid(
                                metrics, field.getKey(), field.getValue().asDouble(Double.NaN)));
                object.path(NAMED_METRICS)
                        .properties()
                        .forEach(field -> putIfValid(
                                metrics,
                                NAMED_METRICS + "." + field.getKey(),
                                field.getValue().asDouble(Double.NaN)));
            } catch (IOException e) {
                return Map.of();
            }
        }
        return metrics;
    }

    /** Parses a Base64-encoded {@code xds.data.orca.v3.OrcaLoadReport} message into metrics by name. */
    public static Map<String, Double> parseBinary(String base64) {
        Map<String, Double> metrics = new HashMap<>();
        if (base64.length() <= MAX_LENGTH) {
            try {
                Buffer message = new Buffer().write(Base64.getDecoder().decode(base64.strip()));
                while (!message.exhausted()) {
                    Field field = Field.next(message);
                    if (field.number() == NAMED_METRICS_FIELD) {
                        putIfValid(
                                metrics,
                                NAMED_METRICS + "." + field.nestedField(1).readUtf8(),
                                Field.readDouble(field.nestedField(2)));
                    } else {
                        putIfValid(
                                metrics,
                                NAMES_BY_FIELD.getOrDefault(field.number(), ""),
                                Field.readDouble(field.content()));
                    }
                }
            } catch (IOException | IllegalArgumentException e) {
                return Map.of();
            }
        }
        return metrics;
    }

    private static void putIfValid(Map<String, Double> metrics, String name, double value) {
        if (!name.isEmpty() && value >= 0 && value < Double.POSITIVE_INFINITY) {
            metrics.put(name, value);
        }
    }
}
