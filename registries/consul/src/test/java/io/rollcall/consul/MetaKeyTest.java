package io.rollcall.consul;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MetaKeyTest {

    @ParameterizedTest
    @CsvSource({
        "version, version",
        "my_key-1, my_key-1",
        "port.grpc, port_x2E_grpc",
        "management.port, management-port",
        "management.context-path, management-context-path",
        "management-port, management-port",
        "health-path, health-path",
        "jvm_xmx, jvm_xmx",
        "pos_x, pos_x",
        "os_x64, os_x64",
        "secure, _x73_ecure",
        "a b, a_x20_b",
        "größe, gr_xF6__xDF_e",
        "a_x2E_b, a_x5F_x2E_b",
        "consul-x, _x63_onsul-x",
        "rollcall-status, _x72_ollcall-status",
        "😀, _x1F600_"
    })
    void changesOnlyInvalidAndReservedKeys(String key, String encoded) {
        Map<String, String> meta = MetaKey.encode(Map.of(key, "value"));

        assertThat(meta).containsEntry(encoded, "value");
        assertThat(meta.keySet()).allMatch(metaKey -> metaKey.matches("[A-Za-z0-9_-]+"));
        assertThat(decode(meta)).containsExactly(Map.entry(key, "value"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "_",
                "__x",
                "_x",
                "_x2E",
                "_x2E_",
                "_x_x2E_",
                ".",
                "_.",
                "._x",
                "$1",
                "\\",
                "_x5F_x",
                "x_x_x",
                "_x2E.",
                ".x2E_",
                "_x2E_x2E_"
            })
    void everyKeyIsReadBack(String key) {
        assertThat(decode(MetaKey.encode(Map.of(key, "value")))).containsOnlyKeys(key);
    }

    @Test
    void encodedKeysDoNotCollide() {
        Map<String, String> metadata = Map.of("a.b", "1", "a_x2E_b", "2", "a_x5F_x2E_b", "3", "a_b", "4", "a__b", "5");

        assertThat(decode(MetaKey.encode(metadata))).isEqualTo(metadata);
    }

    @Test
    void applicationsDashedKeyTakesPrecedenceOverDottedKey() {
        Map<String, String> metadata = Map.of(
                "management.port",
                "8081",
                "management-port",
                "31081",
                "management.scheme",
                "https",
                "health-path",
                "/");

        Map<String, String> meta = MetaKey.encode(metadata);

        assertThat(meta).containsEntry("management-port", "31081").containsEntry("management-scheme", "https");
        assertThat(decode(meta)).isEqualTo(metadata);
    }

    @Test
    void keepsInvalidEscapeWhenDecoding() {
        assertThat(MetaKey.decode("a_xFFFFFF_b", "")).isEqualTo("a_xFFFFFF_b");
    }

    private static Map<String, String> decode(Map<String, String> meta) {
        String dashedKeys = meta.getOrDefault(MetaKey.DASHED_KEYS, "");
        return meta.keySet().stream()
                .filter(key -> !MetaKey.isInternal(key))
                .collect(Collectors.toMap(key -> MetaKey.decode(key, dashedKeys), meta::get));
    }
}
