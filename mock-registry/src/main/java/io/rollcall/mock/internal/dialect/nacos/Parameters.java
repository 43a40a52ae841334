package io.rollcall.mock.internal.dialect.nacos;

import io.rollcall.mock.instance.RejectedRequestException;
import io.rollcall.mock.internal.dialect.DialectJson;
import io.rollcall.mock.internal.dialect.DialectRequest;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** The combined query and form parameters of a Nacos request. Immutable. */
record Parameters(DialectRequest request, Map<String, String> form) {
    private static final int MAX_FIELDS = 100;

    static Parameters of(DialectRequest request) {
        boolean isForm = request.header("Content-Type").startsWith("application/x-www-form-urlencoded");
        return new Parameters(
                request, isForm ? parseForm(new String(request.body(), StandardCharsets.UTF_8)) : Map.of());
    }

    private static Map<String, String> parseForm(String body) {
        Map<String, String> fields = new HashMap<>();
        for (String field : body.split("&", MAX_FIELDS)) {
            int separator = field.indexOf('=');
            if (separator > 0) {
                fields.putIfAbsent(urlDecode(field.substring(0, separator)), urlDecode(field.substring(separator + 1)));
            }
        }
        return fields;
    }

    /**
     * Parses the parameter {@code name} as a JSON object, and adds the object's fields as parameters. Existing
     * parameters take precedence.
     */
    Parameters withFieldsOf(String name) {
        Map<String, String> fields = new HashMap<>(form);
        DialectJson.parseObject(get(name, "{}").getBytes(StandardCharsets.UTF_8))
                .properties()
                .forEach(field -> {
                    JsonNode value = field.getValue();
                    fields.putIfAbsent(field.getKey(), value.isContainer() ? value.toString() : value.asString(""));
                });
        return new Parameters(request, fields);
    }

    private static String urlDecode(String text) {
        try {
            return URLDecoder.decode(text, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw RejectedRequestException.invalid("body", text, "a form in URL encoding");
        }
    }

    /** Returns a parameter, or {@code defaultValue} if the parameter is absent or empty. */
    String get(String name, String defaultValue) {
        String value = request.query(name, form.getOrDefault(name, ""));
        return value.isEmpty() ? defaultValue : value;
    }

    /** @throws RejectedRequestException if the parameter is absent or empty */
    String requireValue(String name) {
        String value = get(name, "");
        if (value.isEmpty()) {
            throw RejectedRequestException.invalid(name, null, "a parameter that is not empty");
        }
        return value;
    }

    boolean flag(String name, boolean defaultValue) {
        return get(name, Boolean.toString(defaultValue)).equalsIgnoreCase("true");
    }
}
