package io.rollcall.mock.internal.check;

import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** The registry's JSON mapper, which limits what it reads. */
public final class RegistryJson {
    public static final int MAX_DEPTH = 16;

    /** Does not wrap exceptions while it writes, because an output rejects a large response by throwing one. */
    public static final JsonMapper MAPPER = JsonMapper.builder(JsonFactory.builder()
                    .streamReadConstraints(StreamReadConstraints.builder()
                            .maxNestingDepth(MAX_DEPTH)
                            .maxNumberLength(64)
                            .build())
                    .build())
            .disable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY)
            .disable(SerializationFeature.WRAP_EXCEPTIONS)
            .build();

    private RegistryJson() {}
}
