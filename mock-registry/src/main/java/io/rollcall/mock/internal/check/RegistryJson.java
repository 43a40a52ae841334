package io.rollcall.mock.internal.check;

import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * The JSON mapper for the emulated protocols, the web UI and files.
 *
 * <p>The registry must start and serve its own protocol without this class. No mapper can be loaded if the application
 * has an older jackson-annotations, as most applications with Jackson 2 do.
 */
public final class RegistryJson {
    public static final JsonMapper MAPPER = JsonMapper.builder(JsonFactory.builder()
                    .streamReadConstraints(ClientText.JSON_LIMITS)
                    .build())
            .disable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY)
            .build();

    private RegistryJson() {}
}
