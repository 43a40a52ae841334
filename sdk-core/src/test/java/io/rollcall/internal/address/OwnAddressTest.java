package io.rollcall.internal.address;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class OwnAddressTest {
    private static final List<NetworkInterfaceInfo> INTERFACES = List.of(
            nic("lo", true, "127.0.0.1", "::1"),
            nic("docker0", false, "172.17.0.1"),
            nic("br-12ab", false, "172.18.0.1"),
            nic("eth0", false, "fe80::1", "2001:db8::5", "192.0.2.5"),
            nic("eth1", false, "10.1.2.3"));

    @Test
    void explicitHostComesFirst() {
        assertThat(ownAddress("orders.example", List.of("10.0.0.0/8"), "eth0", "192.0.2.5")
                        .get())
                .isEqualTo("orders.example");
    }

    @Test
    void reportsDetectedAddressAsGoneOnlyIfNoInterfaceHasIt() {
        OwnAddress detector = ownAddress(null, List.of(), null, null);

        assertThat(detector.isLost("203.0.113.77")).isTrue();
        assertThat(ownAddress("203.0.113.77", List.of(), null, null).isLost("203.0.113.77"))
                .isFalse();
        assertThat(NetworkInterfaceInfo.listActive())
                .flatMap(NetworkInterfaceInfo::addresses)
                .noneMatch(address -> detector.isLost(address.getHostAddress().replaceAll("%.*", "")));
    }

    @Test
    void ranksInterfacesByIndex() {
        assertThat(NetworkInterfaceInfo.listActive())
                .filteredOn(nic -> !nic.loopback())
                .extracting(nic -> NetworkInterface.getByName(nic.name()).getIndex())
                .isSorted();
    }

    @Test
    void ranksLoopbackInterfaceLast() {
        assertThat(NetworkInterfaceInfo.listActive())
                .extracting(NetworkInterfaceInfo::loopback)
                .isSorted();
    }

    @ParameterizedTest
    @CsvSource({
        "Linux, fd00::1 10.0.0.101 10.0.0.100 10.0.0.11, 10.0.0.11",
        "Linux, 10.0.0.11 127.0.0.1, 10.0.0.11",
        "Linux, fd00::2 fd00::1, fd00::2",
        "Mac OS X, 10.0.0.11 10.0.0.100, 10.0.0.11",
        "Windows 11, 10.0.0.11 10.0.0.100, 10.0.0.11"
    })
    void reversesOnlyIpv4HostAddressesOnLinux(String system, String jdkOrder, String firstAddress) {
        List<InetAddress> addresses = nic("eth0", false, jdkOrder.split(" ")).addresses();

        assertThat(NetworkInterfaceInfo.rankAddresses(addresses, system))
                .startsWith(address(firstAddress))
                .hasSameElementsAs(addresses);
    }

    @Test
    void replacementIsNeverLoopback() {
        assertThat(ownAddress(null, List.of(), null, "127.0.0.1").replacementFor("203.0.113.77"))
                .isEqualTo("192.0.2.5");
        assertThat(ownAddress(null, List.of(), "lo", null).replacementFor("203.0.113.77"))
                .isNull();
    }

    @Test
    void replacementStaysInTheConfiguredNetworkOrInterface() {
        assertThat(ownAddress(null, List.of("10.0.0.0/8"), null, "192.0.2.5").replacementFor("10.9.9.9"))
                .isEqualTo("10.1.2.3");
        assertThat(ownAddress(null, List.of("203.0.113.0/24"), null, "192.0.2.5")
                        .replacementFor("203.0.113.77"))
                .isNull();
        assertThat(ownAddress(null, List.of(), "tun0", "192.0.2.5").replacementFor("203.0.113.77"))
                .isNull();
    }

    @Test
    void preferredNetworksComeNext() {
        assertThat(ownAddress(null, List.of("10.0.0.0/8", "192.0.2.0/24"), "eth0", "192.0.2.5")
                        .get())
                .isEqualTo("10.1.2.3");
        assertThat(ownAddress(null, List.of("203.0.113.0/24", "2001:db8::/32"), null, null)
                        .get())
                .isEqualTo("2001:db8:0:0:0:0:0:5");
    }

    @Test
    void interfaceComesBeforeRoute() {
        assertThat(ownAddress(null, List.of(), "eth1", "192.0.2.5").get()).isEqualTo("10.1.2.3");
        assertThat(ownAddress(null, List.of(), null, "10.1.2.3").get()).isEqualTo("10.1.2.3");
    }

    @Test
    void skipsContainerBridges() {
        assertThat(ownAddress(null, List.of(), null, "172.17.0.1").get()).isEqualTo("192.0.2.5");
        assertThat(ownAddress(null, List.of(), null, null).get()).isEqualTo("192.0.2.5");
    }

    @Test
    void usesLoopbackOnlyIfRegistryIsOnLoopback() {
        assertThat(ownAddress(null, List.of(), null, "127.0.0.1").get()).isEqualTo("127.0.0.1");
    }

    @Test
    void skipsLoopback() {
        assertThat(addressAmong(
                        nic("lo", true, "192.0.2.99"),
                        nic("dummy0", false, "127.0.0.53"),
                        nic("eth0", false, "192.0.2.5")))
                .isEqualTo("192.0.2.5");
    }

    @Test
    void skipsLinkLocalAddresses() {
        NetworkInterfaceInfo eth0 = nic("eth0", false, "fe80::1", "2001:db8::5");

        assertThat(new OwnAddress(null, List.of(), "eth0", () -> List.of(eth0), () -> null).get())
                .isEqualTo("2001:db8:0:0:0:0:0:5");
        for (String unusableAddress : List.of("fe80::1", "169.254.0.7", "0.0.0.0")) {
            assertThat(ownAddress(null, List.of(), null, unusableAddress).get())
                    .as(unusableAddress)
                    .isEqualTo("192.0.2.5");
        }
    }

    @Test
    void treatsFailedRouteProbeAsNoRoute() {
        List<String> interfaceNames = NetworkInterfaceInfo.listActive().stream()
                .map(NetworkInterfaceInfo::name)
                .toList();
        OwnAddress hangingDetector =
                OwnAddress.of(null, List.of(), null, URI.create("http://rollcall.example"), task -> {});
        OwnAddress failingDetector = OwnAddress.of(null, List.of(), null, URI.create("http:/no-host"), Runnable::run);

        assertTimeoutPreemptively(
                Duration.ofSeconds(60), () -> assertAddressOrNoNetwork(hangingDetector, interfaceNames));
        assertAddressOrNoNetwork(failingDetector, interfaceNames);
        Thread.currentThread().interrupt();
        assertAddressOrNoNetwork(hangingDetector, interfaceNames);
        assertThat(Thread.interrupted()).isTrue();
    }

    /** A machine without a network has no address. */
    private static void assertAddressOrNoNetwork(OwnAddress detector, List<String> interfaces) {
        try {
            assertThat(detector.get()).isNotEmpty();
        } catch (IllegalStateException e) {
            assertThat(e).hasMessageContaining(interfaces.toString());
        }
    }

    @Test
    void usesLoopbackLastIfRegistryIsLocalAgent() {
        OwnAddress loopbackOnlyHost = new OwnAddress(
                null, List.of(), null, () -> List.of(nic("lo", true, "127.0.0.1")), () -> address("127.0.0.1"));

        assertThat(ownAddress(null, List.of(), null, "127.0.0.1")
                        .loopbackLast(true)
                        .get())
                .isEqualTo("192.0.2.5");
        assertThat(ownAddress(null, List.of(), null, "10.1.2.3")
                        .loopbackLast(true)
                        .get())
                .isEqualTo("10.1.2.3");
        assertThat(loopbackOnlyHost.loopbackLast(true).get()).isEqualTo("127.0.0.1");
    }

    @Test
    void hostWithoutAddressIsReported() {
        OwnAddress detector = new OwnAddress(
                null,
                List.of(),
                null,
                () -> List.of(nic("lo", true, "127.0.0.1"), nic("eth0", false, "fe80::1")),
                () -> null);

        assertThatThrownBy(detector::get)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("[lo, eth0]")
                .hasMessageContaining("Next: set the instance's host");
    }

    /** Fault: An IPv6 address has missing or duplicate brackets, or includes a scope id (nacos#978). */
    @Test
    void stripsIpv6Scope() throws UnknownHostException {
        InetAddress scopedAddress =
                java.net.Inet6Address.getByAddress("x", address("2001:db8::7").getAddress(), 3);
        assertThat(scopedAddress.getHostAddress()).contains("%");

        OwnAddress detector = new OwnAddress(null, List.of(), null, List::of, () -> scopedAddress);

        assertThat(detector.get()).isEqualTo("2001:db8:0:0:0:0:0:7");
    }

    /** URI finds no host in 127.1, as in a name with an underscore, but 127.1 can be resolved without a name server. */
    @ParameterizedTest
    @ValueSource(strings = {"http://127.0.0.1:8848", "consul://127.0.0.1", "consul://127.1:8500?dc=dc1"})
    void routeProbeFindsLoopbackForALocalRegistry(URI registry) {
        OwnAddress detector = OwnAddress.of(null, List.of(), null, registry, Runnable::run);

        assertThat(detector.get()).isEqualTo("127.0.0.1");
    }

    @Test
    void networkMustBeARangeAndIsNeverLookedUp() {
        for (String invalidRange : List.of(
                "10.0.0.0/33",
                "example.org/8",
                "10.0.0.0/x",
                "",
                "fd00::/129",
                "10/8",
                "10.0.0/8",
                "010.0.0.0/8",
                "10.0.0.0/+8",
                "10.0.0.0/08",
                "10.0.0.0/",
                "fe80::%1/10")) {
            assertThatThrownBy(() -> NetworkRange.parse("preferredNetworks", invalidRange))
                    .as(invalidRange)
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("expected: a range such as 10.0.0.0/8");
        }
    }

    @Test
    void rangeMatchesOnlyItsAddressFamily() {
        assertThat(NetworkRange.parse("x", "0.0.0.0/0").contains(address("2001:db8::5")))
                .isFalse();
        assertThat(NetworkRange.parse("x", "::/0").contains(address("192.0.2.5")))
                .isFalse();
        assertThat(NetworkRange.parse("x", "::/0").contains(address("2001:db8::5")))
                .isTrue();
    }

    @Test
    void waitsForMissingInterfaceIfAnotherOneCouldBeWrong() {
        assertThatIllegalStateException()
                .isThrownBy(ownAddress(null, List.of(), "eht1", "192.0.2.5")::get)
                .withMessageContainingAll("eht1", "eth1");
    }

    @Test
    void ignoresMissingInterfaceWithLocalRegistryOrSingleInterface() {
        assertThat(ownAddress(null, List.of(), "ens5", "127.0.0.1").get()).isEqualTo("127.0.0.1");
        assertThat(new OwnAddress(null, List.of(), "ens5", () -> INTERFACES.subList(0, 4), () -> null).get())
                .isEqualTo("192.0.2.5");
    }

    private static String addressAmong(NetworkInterfaceInfo... interfaces) {
        return new OwnAddress(null, List.of(), null, () -> List.of(interfaces), () -> null).get();
    }

    private static OwnAddress ownAddress(
            @Nullable String host, List<String> networks, @Nullable String nic, @Nullable String route) {
        List<NetworkRange> ranges = networks.stream()
                .map(cidr -> NetworkRange.parse("preferredNetworks", cidr))
                .toList();
        return new OwnAddress(host, ranges, nic, () -> INTERFACES, () -> route == null ? null : address(route));
    }

    private static NetworkInterfaceInfo nic(String name, boolean loopback, String... addresses) {
        return new NetworkInterfaceInfo(
                name,
                loopback,
                Stream.of(addresses).map(OwnAddressTest::address).toList());
    }

    private static InetAddress address(String literal) {
        try {
            return InetAddress.getByName(literal);
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException(e);
        }
    }
}
