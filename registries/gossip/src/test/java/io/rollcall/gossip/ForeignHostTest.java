package io.rollcall.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.model.ServiceInstance;
import java.net.InetSocketAddress;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ForeignHostTest {
    @ParameterizedTest
    @ValueSource(strings = {"[fd00::7]", "fd00::7%eth0"})
    void acceptsIpv6AddressWithBracketsOrScope(String host) {
        InetSocketAddress address = new InetSocketAddress("127.0.0.1", 7946);
        Member member = Member.alive(new Messages.Alive(1, "n", address, new byte[0], Messages.Alive.VERSIONS), 0);

        ServiceInstance instance = Tags.toInstance(Map.of("service", "users", "host", host, "port", "80"), member);

        assertThat(instance.authority()).isEqualTo("[fd00::7]:80");
    }
}
