package io.rollcall.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.ServiceView;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.xbill.DNS.Type;

/** Tests how the records of a real name server are converted to instances. */
@Tag("process")
class DnsDiscoveryTest {
    private static final BackendContext CONTEXT = BackendContext.of(TimeSource.system(), Duration.ofSeconds(10));

    @RegisterExtension
    static final KnotServer KNOT = new KnotServer();

    private static ServiceView fetch(String options, String service) {
        try (RegistryBackend backend = new DnsRegistryProvider().create(KNOT.uri(options), CONTEXT)) {
            return backend.fetch(service, null).orElseThrow();
        }
    }

    private static List<ServiceInstance> orders(String options) {
        return fetch(options, "orders").instances();
    }

    @Test
    void srvRecordsAreInstancesAtTheAddressesOfTheirHosts() {
        KNOT.address("n1", "10.0.0.1");
        KNOT.set("n2", Type.AAAA, List.of("2001:db8::2"));
        KNOT.srv("orders", "10 5 8080 n1", "10 5 8081 n2");

        assertThat(orders("domain=shop.test"))
                .extracting(ServiceInstance::authority, ServiceInstance::weight)
                .containsExactlyInAnyOrder(tuple("10.0.0.1:8080", 100), tuple("[2001:db8::2]:8081", 100));
    }

    @Test
    void usesPortOfUrlIfSrvRecordHasNone() {
        KNOT.address("n1", "10.0.0.1");
        KNOT.srv("orders", "0 0 0 n1", "0 0 9090 n1");

        assertThat(orders("domain=shop.test&port=8080"))
                .extracting(ServiceInstance::port)
                .containsExactlyInAnyOrder(8080, 9090);
        assertThat(orders("domain=shop.test")).extracting(ServiceInstance::port).containsExactly(9090);
    }

    @Test
    void hostWithBothAddressFamiliesIsOneInstance() {
        KNOT.address("n1", "10.0.0.1");
        KNOT.set("n1", Type.AAAA, List.of("2001:db8::1"));
        KNOT.srv("orders", "0 0 8080 n1");

        assertThat(orders("domain=shop.test"))
                .extracting(ServiceInstance::authority)
                .containsExactly("10.0.0.1:8080");
    }

    @Test
    void substitutesServiceNameInDomainPattern() {
        KNOT.address("n1", "10.0.0.1");
        KNOT.srv("_http._tcp.orders.prod", "0 0 8080 n1");

        assertThat(orders("domain=_http._tcp.*.prod.shop.test")).hasSize(1);
        assertThat(fetch("port=80", "_http._tcp.orders.prod.shop.test").instances())
                .as("without a domain, names of services are complete")
                .hasSize(1);
    }

    @Test
    void mapsSrvWeightsAndTreatsLowerPrioritiesAsBackups() {
        KNOT.address("n1", "10.0.0.1");
        KNOT.srv("orders", "10 60 1 n1", "10 30 2 n1", "10 0 3 n1", "20 100 4 n1");

        assertThat(orders("domain=shop.test"))
                .extracting(ServiceInstance::port, ServiceInstance::weight, i -> i.metadata("priority"))
                .containsExactlyInAnyOrder(
                        tuple(1, 10_000, "10"), tuple(2, 5_000, "10"), tuple(3, 1, "10"), tuple(4, 1, "20"));
    }

    @Test
    void addressesAreInstancesIfTheirPortIsKnown() {
        KNOT.address("orders", "10.0.0.1", "10.0.0.2");

        assertThat(orders("domain=shop.test&port=8080"))
                .extracting(ServiceInstance::authority)
                .containsExactly("10.0.0.1:8080", "10.0.0.2:8080");
        assertThat(orders("domain=shop.test")).isEmpty();
    }

    @Test
    void aliasesAreFollowed() {
        KNOT.address("blue", "10.0.0.1");
        KNOT.set("orders", Type.CNAME, List.of("blue"));

        assertThat(orders("domain=shop.test&port=8080")).hasSize(1);
    }

    @Test
    void retriesTruncatedResponseOverTcp() {
        KNOT.address("n1", "10.0.0.1");
        KNOT.srv(
                "orders",
                IntStream.rangeClosed(1, 500).mapToObj(i -> "0 0 " + i + " n1").toArray(String[]::new));

        assertThat(orders("domain=shop.test")).hasSize(500);
    }

    @Test
    void dropsInvalidRecords() {
        KNOT.address("n1", "10.0.0.1");
        KNOT.address("nowhere", "0.0.0.0");
        KNOT.srv("orders", "0 0 8080 n1", "0 0 0 n1", "0 0 8080 nowhere", "0 0 8080 missing");

        ServiceView view = fetch("domain=shop.test", "orders");

        assertThat(view.instances()).extracting(ServiceInstance::port).containsExactly(8080);
        assertThat(view.invalidEntries())
                .extracting(entry -> entry.reason().split("[: ]")[0])
                .containsExactlyInAnyOrder("port", "host", "target");
    }

    @Test
    void findsNoInstancesForUnknownNameOrRootTarget() {
        KNOT.srv("closed", "0 0 0 .");

        assertThat(fetch("domain=shop.test", "unknown").instances()).isEmpty();
        assertThat(fetch("domain=shop.test&port=80", "closed").instances()).isEmpty();
    }

    @Test
    void reportsUnsupportedOperations() {
        try (RegistryBackend backend = new DnsRegistryProvider().create(KNOT.uri("domain=shop.test"), CONTEXT)) {
            assertThat(backend.capabilities()).isEmpty();
            assertThatThrownBy(backend::services).isInstanceOf(RegistryException.class);
            assertThatThrownBy(() -> backend.fetch("a..b", null)).hasMessageContaining("not a valid DNS name");
        }
    }
}
