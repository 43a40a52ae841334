package io.rollcall.eureka;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.model.ServiceInstance;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

class ForeignHostTest {
    @ParameterizedTest
    @ValueSource(strings = {"[fd00::7]", "fd00::7%eth0"})
    void acceptsIpv6AddressWithBracketsOrScope(String host) {
        String json = """
                {"instanceId": "1", "hostName": "%s", "port": {"$": 80}}""".formatted(host);

        ServiceInstance instance = InstanceInfo.read("users", new JsonMapper().readTree(json), Set.of());

        assertThat(instance.authority()).isEqualTo("[fd00::7]:80");
    }
}
