package io.rollcall.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class SlicePortsTest {
    @ParameterizedTest
    @CsvSource({"'', , , true", "'', , false, false", "'', , true, false", "'', http, , false", "http, , , false"})
    void warnsAboutPlainTextOnlyIfNothingChoosesIt(String label, String port, Boolean prefersHttps, boolean warns) {
        JsonNode slice = JsonMapper.shared().readTree("""
                {"metadata": {"labels": {"primary-port-name": "%s"}},
                 "ports": [{"name": "http", "port": 80}, {"name": "https", "port": 443}]}""".formatted(label));

        assertThat(SlicePorts.of(slice, port, prefersHttps).skipsHttpsUnasked()).isEqualTo(warns);
    }
}
