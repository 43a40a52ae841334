package io.rollcall.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.model.ServiceInstance;
import io.rollcall.testing.StoredData;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads the entry that the first release wrote. */
class StoredEntryTest {
    @ParameterizedTest
    @ValueSource(strings = {"stored-spring.json", "stored-curator.json"})
    void readsEveryField(String resource) throws IOException {
        ServiceInstance instance = ZookeeperEntry.read("orders", "o-1", StoredData.read(resource));

        assertThat(instance).usingRecursiveComparison().isEqualTo(StoredData.INSTANCE);
    }
}
