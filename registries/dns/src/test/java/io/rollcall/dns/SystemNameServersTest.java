package io.rollcall.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.time.TimeSource;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.ResolverConfig;

/**
 * Tests the system's name servers and search path. dnsjava reads them from system properties instead of resolv.conf
 * here.
 */
@Tag("process")
@Isolated
class SystemNameServersTest {
    private static final BackendContext CONTEXT = BackendContext.of(TimeSource.system(), Duration.ofSeconds(30));

    @RegisterExtension
    static final KnotServer FIRST = new KnotServer();

    @RegisterExtension
    static final KnotServer SECOND = new KnotServer();

    @BeforeEach
    void publishOrders() {
        SECOND.address("n1", "10.0.0.1");
        SECOND.srv("orders", "0 0 8080 n1");
    }

    @AfterEach
    void restoreConfiguration() {
        System.clearProperty("dns.server");
        System.clearProperty("dns.search");
        ResolverConfig.refresh();
    }

    private static List<ServiceInstance> fetch(String service, String search, int... ports) {
        StringBuilder servers = new StringBuilder();
        for (int port : ports) {
            servers.append("127.0.0.1:").append(port).append(',');
        }
        System.setProperty("dns.server", servers.toString());
        System.setProperty("dns.search", search);
        ResolverConfig.refresh();
        try (RegistryBackend backend = new DnsRegistryProvider().create(URI.create("dns:?poll=1s"), CONTEXT)) {
            return backend.fetch(service, null).orElseThrow().instances();
        }
    }

    @Test
    void asksTheSecondServerAfterServfail() {
        FIRST.kill();
        FIRST.launchBroken();
        try {
            assertThat(fetch("orders", "shop.test", FIRST.port(), SECOND.port()))
                    .hasSize(1);
        } finally {
            FIRST.repair();
        }
    }

    @Test
    void asksTheSecondServerAfterRefused() throws Exception {
        try (FakeNameServer refusingServer =
                FakeNameServer.start(query -> FakeNameServer.failure(query, Rcode.REFUSED))) {
            assertThat(fetch("orders", "shop.test", refusingServer.uri("").getPort(), SECOND.port()))
                    .hasSize(1);
        }
    }

    @Test
    void asksTheSecondServerAfterReferral() throws Exception {
        try (FakeNameServer referringServer = FakeNameServer.start(FakeNameServer::nameServerOnly)) {
            assertThat(fetch("orders", "shop.test", referringServer.uri("").getPort(), SECOND.port()))
                    .hasSize(1);
        }
    }

    /** Knot responds with REFUSED to names outside its zone. */
    @Test
    void searchContinuesAfterABrokenDomain() {
        assertThat(fetch("orders", "broken.test,shop.test", SECOND.port())).hasSize(1);
    }

    @Test
    void serviceIsNotEmptyIfAQueryOfTheSearchFailed() throws Exception {
        try (FakeNameServer server = FakeNameServer.start(query -> FakeNameServer.failure(
                query, FakeNameServer.nameOf(query).contains("broken") ? Rcode.SERVFAIL : Rcode.NXDOMAIN))) {
            int port = server.uri("").getPort();

            assertThat(fetch("orders", "shop.test", port)).isEmpty();
            assertThatThrownBy(() -> fetch("orders", "broken.test,shop.test", port))
                    .hasMessageContaining("SERVFAIL");
        }
    }
}
