package io.rollcall.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.model.ServiceInstance;
import org.junit.jupiter.api.Test;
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

    @ParameterizedTest
    @CsvSource({"https, true", "HTTPS, true", "Https, true", "HTTP, false"})
    void usesTlsForEachSpellingOfAppProtocol(String protocol, boolean isSecure) {
        assertThat(readInstance("{\"name\": \"api\", \"port\": 8443, \"appProtocol\": \"" + protocol + "\"}"))
                .returns(isSecure, ServiceInstance::secure);
    }

    @Test
    void uppercaseAppProtocolDoesNotAttractCalls() {
        assertThat(readInstance("""
                {"name": "tls", "port": 443, "appProtocol": "HTTPS"},
                {"name": "api", "port": 8080, "appProtocol": "http"}""")).returns(8080, ServiceInstance::port).returns(false, ServiceInstance::secure);
    }

    private static ServiceInstance readInstance(String ports) {
        ServiceInstance.Builder instance = ServiceInstance.named("users").host("10.0.0.1");
        SlicePorts.of(JsonMapper.shared().readTree("{\"ports\": [" + ports + "]}"), null, null)
                .addTo(instance);
        return instance.build();
    }
}
