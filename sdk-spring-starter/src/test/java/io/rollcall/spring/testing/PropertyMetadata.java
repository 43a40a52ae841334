package io.rollcall.spring.testing;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Reads the starter's configuration metadata, so that a table-driven test cannot miss a new property. */
public final class PropertyMetadata {
    private PropertyMetadata() {}

    /** Returns the simple type names of the {@code rollcall.*} properties by name, without the map of services. */
    public static Map<String, String> readTypes() {
        Map<String, String> types = new LinkedHashMap<>();
        Path metadata = Path.of("target/classes/META-INF/spring-configuration-metadata.json");
        for (JsonNode property : new ObjectMapper().readTree(metadata).path("properties")) {
            String name = property.path("name").asString();
            if (name.startsWith("rollcall.") && !name.equals("rollcall.services")) {
                types.put(name, property.path("type").asString().replaceAll("[a-z]+\\.", ""));
            }
        }
        return types;
    }
}
