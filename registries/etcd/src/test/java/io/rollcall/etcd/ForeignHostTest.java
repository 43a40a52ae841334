package io.rollcall.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.model.ServiceInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ForeignHostTest {
    @ParameterizedTest
    @ValueSource(strings = {"[fd00::7]", "[fd00::7%eth0]"})
    void acceptsIpv6AddressWithBracketsOrScope(String host) {
        ServiceInstance instance = Entry.read("users", "1", (host + ":80").getBytes(UTF_8));

        assertThat(instance.authority()).isEqualTo("[fd00::7]:80");
    }
}
