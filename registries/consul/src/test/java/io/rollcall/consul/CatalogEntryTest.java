package io.rollcall.consul;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;

/** Tests catalog entries that the Consul version of the build does not send. */
class CatalogEntryTest {
    @ParameterizedTest
    @CsvSource({"0, 8080", "7070, 7070"})
    void defaultOfTheNamedPortsIsUsedIfThereIsNoPort(int port, int expected) {
        String json = """
                {"Node":{"Node":"n","Address":"10.0.0.1"},"Service":{"ID":"w","Service":"web","Port":%d,
                 "Ports":[{"Name":"metrics","Port":9090},{"Name":"http","Port":8080,"Default":true}]}}""";

        CatalogEntry entry = CatalogEntry.read("web", new JsonMapper().readTree(json.formatted(port)));

        assertThat(entry.instance().port()).isEqualTo(expected);
        assertThat(entry.instance().port("metrics")).isEqualTo(9090);
    }

    /** A relay lists another site's instance under the requested name, but with its original id. */
    @Test
    void idMayStartWithAnotherSpellingOfTheName() {
        String json = """
                {"Service":{"ID":"Web:w-1","Service":"web","Address":"10.0.0.1","Port":80,
                 "Meta":{"rollcall-status":"UP"}}}""";

        CatalogEntry entry = CatalogEntry.read("web", new JsonMapper().readTree(json));

        assertThat(entry.instance().id()).isEqualTo("w-1");
    }
}
