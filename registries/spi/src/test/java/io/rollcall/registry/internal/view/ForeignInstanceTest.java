package io.rollcall.registry.internal.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.registry.text.InstanceText;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ForeignInstanceTest {
    @ParameterizedTest
    @CsvSource({
        "[2001:db8::7], 2001:db8::7",
        "[0:0:0:0:0:0:0:1], 0:0:0:0:0:0:0:1",
        "fd00:0:0:0:0:0:0:7%eth0, fd00:0:0:0:0:0:0:7",
        "FD00::7%12, FD00::7",
        "[fd00::7%br-0a1.100], fd00::7",
        "[fd00::7%25eth0], fd00::7",
        "[::ffff:10.0.0.7], ::ffff:10.0.0.7",
        "[fe80::7], fe80::7"
    })
    void removesBracketsAndScopeOfIpv6Address(String foreignHost, String host) {
        String text = "{\"instanceId\":\"1\",\"ip\":\"" + foreignHost + "\",\"port\":80,\"status\":\"UP\"}";

        assertThat(ForeignInstance.host(foreignHost)).isEqualTo(host);
        assertThat(InstanceText.read("users", text).host()).isEqualTo(host);
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.7", "app_1", "::1", "fe80::7%eth0", "[FE80::7%3]", "[app]", "a%b", "[::1]:80", ""})
    void keepsOtherHosts(String host) {
        assertThat(ForeignInstance.host(host)).isEqualTo(host);
    }
}
