package io.rollcall.internal.address;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.model.ServiceInstance;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which addresses may be called, both as IP literals and as results of name resolution. */
class AllowedNetworksTest {
    private static final AllowedNetworks DEFAULT = AllowedNetworks.DEFAULT;
    /** Allows every range that a user could configure. */
    private static final AllowedNetworks ALL_RANGES =
            DEFAULT.and("0.0.0.0/0", "::/0", "169.254.0.0/16", "fe80::/10", "224.0.0.0/4", "ff00::/8", "0.0.0.0/8");

    @ParameterizedTest(name = "{0} {1}: {2}, {4}")
    @CsvFileSource(
            files = "../mock-registry/contract/instance-limits.csv",
            delimiter = '|',
            numLinesToSkip = 1,
            quoteCharacter = '~',
            maxCharsPerColumn = 4096)
    void addressRulesMatchContract(String field, String host, String validity, String schema, String description) {
        InetAddress address = field.equals("host") ? IpLiteral.parse(host).orElse(null) : null;
        if (address == null) {
            return; // Skips cases about other fields, hosts that never reach a resolver, and host names.
        }
        assertThat(isAllowed(DEFAULT, address)).as("resolved: %s", description).isEqualTo(validity.equals("yes"));
        assertThat(isAllowed(ALL_RANGES, address))
                .as("resolved, all named: %s", description)
                .isEqualTo(!validity.equals("no"));
        assertThat(isListed(DEFAULT, host)).as("listed: %s", description).isEqualTo(validity.equals("yes"));
        assertThat(isListed(ALL_RANGES, host))
                .as("listed, all named: %s", description)
                .isEqualTo(!validity.equals("no"));
    }

    @ParameterizedTest(name = "{1} in {0}: {2}")
    @CsvSource({
        "10.0.0.0/8, 10.255.0.1, true",
        "10.0.0.0/8, 11.0.0.1, false",
        "10.0.0.0/8, 127.0.0.1, false",
        "10.0.0.0/8, ::ffff:10.0.0.1, true",
        "10.0.0.0/8, fd00::1, false",
        "fd00::/8, fd12::1, true",
        "fd00::/8, 10.0.0.1, false",
        "10.1.2.3, 10.1.2.3, true",
        "10.1.2.3, 10.1.2.4, false",
        "10.0.0.0/8, 64:ff9b::10.0.0.1, false",
        "64:ff9b::/96, 64:ff9b::10.0.0.1, true",
        "64:ff9b::/96, 64:ff9b::169.254.169.254, false",
        "169.254.0.0/16, 169.254.169.254, true",
        "169.254.7.0/24, 169.254.7.1, true",
        "169.254.7.0/24, 169.254.169.254, false",
        "169.254.0.0/16, 10.0.0.1, false",
        "fe80::/10, fe80::1, true"
    })
    void allowsAddressesWithinRanges(String range, String host, boolean allowed) throws UnknownHostException {
        AllowedNetworks networks = DEFAULT.and(range);

        assertThat(isListed(networks, host)).isEqualTo(allowed);
        assertThat(isAllowed(networks, InetAddress.getByName(host))).isEqualTo(allowed);
    }

    @ParameterizedTest(name = "{0} does not mean link-local addresses")
    @ValueSource(strings = {"0.0.0.0/0", "128.0.0.0/1", "169.0.0.0/8", "169.254.0.0/15"})
    void wideRangeDoesNotAllowLinkLocalAddresses(String range) {
        assertThat(isListed(DEFAULT.and(range), "169.254.169.254")).isFalse();
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource({
        "169.253.255.255, true",
        "169.254.0.0, false",
        "169.254.255.255, false",
        "169.255.0.0, true",
        "fe7f:ffff::1, true",
        "fe80::, false",
        "febf:ffff::1, false",
        "fec0::, true"
    })
    void blocksExactlyTheLinkLocalRangesByDefault(String host, boolean allowed) throws UnknownHostException {
        assertThat(isAllowed(DEFAULT, InetAddress.getByName(host))).isEqualTo(allowed);
    }

    @Test
    void treatsIpv4MappedAddressAsIpv4() throws UnknownHostException {
        byte[] mappedBytes = new byte[16];
        mappedBytes[10] = mappedBytes[11] = (byte) 0xFF;
        mappedBytes[12] = (byte) 169;
        mappedBytes[13] = mappedBytes[15] = (byte) 254;
        mappedBytes[14] = (byte) 169;
        InetAddress metadata = Inet6Address.getByAddress(null, mappedBytes, -1);
        assertThat(metadata).isInstanceOf(Inet6Address.class);

        assertThat(isAllowed(DEFAULT, metadata)).isFalse();
        assertThat(isAllowed(DEFAULT.and("::/0"), metadata)).isFalse();
        assertThat(isAllowed(DEFAULT.and("169.254.0.0/16"), metadata)).isTrue();
    }

    @Test
    void usesOnlyAllowedAddressesOfHostName() throws UnknownHostException {
        InetAddress allowedAddress = InetAddress.getByName("10.0.0.1");
        InetAddress linkLocalAddress = InetAddress.getByName("169.254.169.254");

        assertThat(DEFAULT.filterAddresses("a", List.of(linkLocalAddress, allowedAddress, linkLocalAddress)))
                .containsExactly(allowedAddress);
        assertThat(DEFAULT.filterAddresses("a", List.of())).isEmpty();
        assertThatThrownBy(() -> DEFAULT.filterAddresses("a.example", List.of(linkLocalAddress)))
                .isInstanceOf(UnknownHostException.class)
                .hasMessage("host: \"a.example\", which is at 169.254.169.254 (expected: no link-local address, unless"
                        + " allowedNetworks names its network). Next: correct the name's address, or add that"
                        + " network to allowedNetworks");
    }

    @Test
    void listsRangesInErrorMessage() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> DEFAULT.and("10.0.0.0/8", "fd00::/8").requireAllowed(instanceAt("192.0.2.1")))
                .withMessage("host: \"192.0.2.1\" (expected: an address in allowedNetworks"
                        + " [10.0.0.0/8, fd00:0:0:0:0:0:0:0/8])");
    }

    @Test
    void allowsOwnInstanceOutsideRanges() {
        AllowedNetworks networks = DEFAULT.and("10.0.0.0/8");

        assertThatCode(() -> networks.requireRegistrable(instanceAt("192.0.2.1")))
                .doesNotThrowAnyException();
        assertThatIllegalArgumentException().isThrownBy(() -> networks.requireRegistrable(instanceAt("169.254.0.1")));
        assertThatCode(() -> networks.and("169.254.0.0/16").requireRegistrable(instanceAt("169.254.0.1")))
                .doesNotThrowAnyException();
    }

    @ParameterizedTest(name = "\"{0}\" is no range")
    @ValueSource(strings = {"", "10/8", "10.0.0.0/33", "fd00::/129", "example.org/8", "10.0.0.0/x", "10.0.0.0/-1"})
    void requiresCidrNotation(String invalidRange) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> DEFAULT.and(invalidRange))
                .withMessage(
                        "allowedNetworks: \"" + invalidRange + "\" (expected: a range such as 10.0.0.0/8 or fd00::/8)");
    }

    @Test
    void equalForEqualRanges() {
        assertThat(DEFAULT.and("10.0.0.0/8"))
                .isEqualTo(DEFAULT.and("10.0.0.0/8"))
                .hasSameHashCodeAs(DEFAULT.and("10.0.0.0/8"));
        assertThat(DEFAULT.and("10.0.0.0/8")).isNotEqualTo(DEFAULT.and("10.0.0.0/9"));
    }

    /** Tests only the rule. Nothing connects to these addresses. */
    @ParameterizedTest
    @CsvSource({"100.100.100.200, 100.100.100.201", "168.63.129.16, 168.63.129.17", "fd00:ec2::254, fd00:ec2::255"})
    void rejectsMetadataServiceUnlessItIsNamedExactly(String host, String neighbor) {
        assertThat(DEFAULT.isOrdinary(instanceAt(host))).isFalse();
        assertThat(isListed(DEFAULT, host)).isFalse();
        assertThat(isListed(ALL_RANGES, host)).isFalse();
        assertThat(isListed(DEFAULT.and(host), host)).isTrue();
        assertThat(isListed(DEFAULT, neighbor)).isTrue();
    }

    private static ServiceInstance instanceAt(String host) {
        return ServiceInstance.named("orders").host(host).port(80).build();
    }

    private static boolean isListed(AllowedNetworks networks, String host) {
        try {
            networks.requireAllowed(instanceAt(host));
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    private static boolean isAllowed(AllowedNetworks networks, InetAddress address) {
        try {
            return networks.filterAddresses("name.example", List.of(address)).equals(List.of(address));
        } catch (UnknownHostException e) {
            return false;
        }
    }
}
