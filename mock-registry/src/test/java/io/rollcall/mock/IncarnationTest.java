package io.rollcall.mock;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.net.URI;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IncarnationTest {
    @ParameterizedTest
    @CsvSource({
        "registry, 10.0.0.7, registry",
        "shop_registry, 10.0.0.7, 10.0.0.7",
        "shop_registry, fd00::7, [fd00:0:0:0:0:0:0:7]",
        "0.0.0.0, 0.0.0.0, 127.0.0.1"
    })
    void uriHasHostAndPort(String configuredHost, String boundAddress, String expectedHost) {
        URI uri = Incarnation.uriOf("http", configuredHost, new InetSocketAddress(boundAddress, 8848));

        assertThat(uri).hasHost(expectedHost).hasPort(8848);
    }
}
