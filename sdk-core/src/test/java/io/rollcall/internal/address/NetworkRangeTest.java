package io.rollcall.internal.address;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NetworkRangeTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "0.0.0.0",
                "127.129.200.77",
                "255.255.255.255",
                "::",
                "fd12:3456:789a:bcde:f081:80ff:7f01:aa55",
                "ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff"
            })
    void agreesWithIntegerArithmeticForEveryPrefixLength(String literal) throws UnknownHostException {
        InetAddress network = InetAddress.getByName(literal);
        int maxBits = network.getAddress().length * Byte.SIZE;
        List<InetAddress> addresses =
                new ArrayList<>(List.of(network, InetAddress.getByName("0.0.0.0"), InetAddress.getByName("::")));
        for (int bit = 0; bit < maxBits; bit++) {
            addresses.add(flipBit(network, bit));
        }

        for (int bits = 0; bits <= maxBits; bits++) {
            NetworkRange range = new NetworkRange(network, bits);
            assertThat(addresses.stream().filter(range::contains).toList())
                    .as("addresses in %s", range)
                    .isEqualTo(addresses.stream()
                            .filter(address -> hasPrefix(address, range))
                            .toList());
        }
    }

    private static InetAddress flipBit(InetAddress address, int bit) throws UnknownHostException {
        byte[] bytes = address.getAddress();
        bytes[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
        return InetAddress.getByAddress(bytes);
    }

    private static boolean hasPrefix(InetAddress address, NetworkRange range) {
        byte[] bytes = address.getAddress();
        byte[] prefix = range.network().getAddress();
        int hostBits = prefix.length * Byte.SIZE - range.bits();
        return bytes.length == prefix.length
                && new BigInteger(1, bytes).shiftRight(hostBits).equals(new BigInteger(1, prefix).shiftRight(hostBits));
    }
}
