package io.rollcall.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.model.ServiceInstance;
import io.rollcall.testing.StoredData;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Reads the entry that the first release wrote. */
class StoredEntryTest {
    @Test
    void readsEveryField() throws IOException {
        ServiceInstance instance = Entry.read("orders", "o-1", StoredData.read("stored-entry.json"));

        assertThat(instance).usingRecursiveComparison().isEqualTo(StoredData.INSTANCE);
    }
}
