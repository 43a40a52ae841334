package io.rollcall.consul;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;

/** Tests catalog entries from Consul versions that the build cannot run. */
class CatalogEntryTest {
    @ParameterizedTest
    @CsvSource({"0, 8080", "7070, 7070"})
    void defaultOfTheNamedPortsIsUsedIfThereIsNoPort(int port, int expected) {
        String json = """
                {"Node":{"Node":"n","Address":"10.0.0.1"},"Service":{"ID":"w","Service":"web","Port":%d,
                 "Ports":[{"Name":"metrics","Port":9090},{"Name":"http","Port":8080,"Default":true}]}}""";

        CatalogEntry entry = CatalogEntry.read("web", new JsonMapper().readTree(json.formatted(port)));

        assertThat(entry.instance().port()).isEqualTo(expected);
    }
}
