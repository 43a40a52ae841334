package io.rollcall.grpc.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class KnownHostsTest {
    private final Map<String, List<InetAddress>> dns = new HashMap<>();
    private final Queue<Runnable> lookups = new ArrayDeque<>();
    private int changes;

    private final KnownHosts hosts = new KnownHosts(Runnable::run, lookups::add, () -> changes++) {
        @Override
        List<InetAddress> resolveHost(String host) {
            return host.endsWith(".test") ? dns.getOrDefault(host, List.of()) : super.resolveHost(host);
        }
    };

    @Test
    void keepsAddressUntilDnsReturnsAnother() throws Exception {
        dns.put("a.test", addresses("10.0.0.1"));
        lookUp("a.test");

        dns.clear();
        lookUp("a.test");
        assertThat(hosts.addressesOf("a.test")).contains(addresses("10.0.0.1"));

        dns.put("a.test", addresses("10.0.0.2"));
        lookUp("a.test");
        assertThat(hosts.addressesOf("a.test")).contains(addresses("10.0.0.2"));
    }

    /** Otherwise each lookup would replace a connection. */
    @Test
    void ignoresReorderedAddresses() throws Exception {
        dns.put("a.test", addresses("10.0.0.1", "10.0.0.2"));
        lookUp("a.test");

        dns.put("a.test", addresses("10.0.0.2", "10.0.0.1"));
        lookUp("a.test");

        assertThat(hosts.addressesOf("a.test")).contains(addresses("10.0.0.1", "10.0.0.2"));
    }

    @Test
    void distinguishesUnknownHostFromPendingLookup() {
        hosts.lookUp(Set.of("a.test"));
        assertThat(hosts.addressesOf("a.test")).isEmpty();
        assertThat(hosts.isComplete()).isFalse();

        lookups.remove().run();
        assertThat(hosts.addressesOf("a.test")).contains(List.of());
        assertThat(hosts.isComplete()).isTrue();
        assertThat(changes).isEqualTo(1);
    }

    @Test
    void limitsConcurrentLookupsAndResolvesNewHostFirst() throws Exception {
        dns.put("new.test", addresses("10.0.0.1"));
        Set<String> hostNames =
                IntStream.range(0, 1_000).mapToObj(i -> i + ".test").collect(Collectors.toSet());
        hosts.lookUp(hostNames);
        assertThat(lookups).hasSizeBetween(10, 100);
        while (!lookups.isEmpty()) {
            lookups.remove().run();
        }

        hostNames.add("new.test");
        hosts.lookUp(hostNames);
        lookups.remove().run();

        assertThat(hosts.addressesOf("new.test")).contains(addresses("10.0.0.1"));
    }

    @Test
    void refreshesResolvedHostWithoutWaitingForUnresolvableHosts() throws Exception {
        dns.put("a.test", addresses("10.0.0.1"));
        Set<String> hostNames =
                IntStream.range(0, 1_000).mapToObj(i -> i + ".test").collect(Collectors.toSet());
        hostNames.add("a.test");
        hosts.lookUp(hostNames);
        while (!lookups.isEmpty()) {
            lookups.remove().run();
        }
        hosts.lookUp(hostNames);
        lookups.remove().run();
        lookups.clear(); // DNS does not respond for the other hosts.

        dns.put("a.test", addresses("10.0.0.2"));
        hosts.lookUp(hostNames);
        lookups.remove().run();

        assertThat(hosts.addressesOf("a.test")).contains(addresses("10.0.0.2"));
    }

    @Test
    void resolvesIpLiteralWithoutWaitingForDns() throws Exception {
        hosts.lookUp(Set.of("a.test", "10.0.0.1", "::1", "255.0.0.256"));

        assertThat(hosts.addressesOf("10.0.0.1")).contains(addresses("10.0.0.1"));
        assertThat(hosts.addressesOf("::1")).contains(addresses("::1"));
        assertThat(hosts.addressesOf("255.0.0.256")).isEmpty(); // Java resolves this name through DNS.
        assertThat(lookups).hasSize(2);
    }

    private void lookUp(String host) {
        hosts.lookUp(Set.of(host));
        lookups.remove().run();
    }

    private static List<InetAddress> addresses(String... literals) throws UnknownHostException {
        List<InetAddress> addresses = new ArrayList<>();
        for (String literal : literals) {
            addresses.add(InetAddress.getByName(literal));
        }
        return addresses;
    }
}
