package io.rollcall.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.Rollcall;
import java.net.URI;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DnsUrlTest {

    @ParameterizedTest
    @CsvSource({
        "dns:///, orders, true, dns:",
        "dns:?domain=shop.test, orders.shop.test, true, dns:?domain=shop.test",
        "dns:///?domain=_*._tcp.shop.test, _orders._tcp.shop.test, true, dns:?domain=_*._tcp.shop.test",
        "dns://10.0.0.2, orders, false, dns://10.0.0.2:53",
        "dns://[::1]:8600?domain=service.consul&poll=1s, orders.service.consul, false, "
                + "dns://[::1]:8600?domain=service.consul",
    })
    void namesTheServerAndTheDomain(String url, String name, boolean usesSystemServers, String expectedString) {
        DnsUrl dnsUrl = DnsUrl.of(URI.create(url));

        assertThat(dnsUrl.nameOf("orders")).isEqualTo(name);
        assertThat(dnsUrl.usesSystemServers()).isEqualTo(usesSystemServers);
        assertThat(dnsUrl).hasToString(expectedString);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "dns:///shop.test",
                "dns://10.0.0.2?port=0",
                "dns://10.0.0.2?port=x",
                "dns://10.0.0.2?transport=quic",
                "dns://10.0.0.2?poll=0s",
                "dns://10.0.0.2?tld=test",
                "dns://10.0.0.2?port=1&port=2",
            })
    void rejectsInvalidUrl(String url) {
        assertThatThrownBy(() -> DnsUrl.of(URI.create(url)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("registry: ");
    }

    @Test
    void acceptsUrlWithOnlyScheme() {
        try (Rollcall rollcall = Rollcall.connect("dns:")) {
            assertThat(rollcall).isNotNull();
        }
    }
}
