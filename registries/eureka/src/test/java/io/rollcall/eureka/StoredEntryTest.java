package io.rollcall.eureka;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.model.ServiceInstance;
import io.rollcall.testing.StoredData;
import java.io.IOException;
import java.util.Set;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Reads the entry that the first release wrote. */
class StoredEntryTest {
    @Test
    void readsEveryField() throws IOException {
        JsonNode entry = new JsonMapper().readTree(StoredData.read("stored-entry.json"));

        ServiceInstance instance = InstanceInfo.read("orders", entry, Set.of());

        assertThat(instance).usingRecursiveComparison().isEqualTo(StoredData.INSTANCE);
    }
}
