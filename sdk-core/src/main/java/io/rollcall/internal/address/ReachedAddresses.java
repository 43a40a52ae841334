package io.rollcall.internal.address;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;

/**
 * Finds the IPv4 addresses that are embedded in IPv6 addresses. IPv4-mapped and IPv4-compatible addresses are
 * equivalent to the embedded address (RFC 4291, section 2.5.5). NAT64 (RFC 6052) and 6to4 (RFC 3056) addresses are
 * routed to the embedded address.
 */
final class ReachedAddresses {
    private static final byte[] MAPPED_PREFIX = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, (byte) 0xFF, (byte) 0xFF};
    private static final byte[] COMPATIBLE_PREFIX = new byte[12];
    private static final byte[] NAT64_PREFIX = {0, 0x64, (byte) 0xFF, (byte) 0x9B, 0, 0, 0, 0, 0, 0, 0, 0};
    private static final byte[] SIX_TO_FOUR_PREFIX = {0x20, 0x02};

    private ReachedAddresses() {}

    /**
     * Returns the addresses that a connection to {@code address} reaches. The first element is {@code address} or its
     * IPv4 equivalent. For NAT64 and 6to4, the embedded IPv4 address follows.
     */
    static List<InetAddress> of(InetAddress address) {
        byte[] bytes = address.getAddress();
        if (bytes.length == 4) {
            return List.of(address);
        }
        if (startsWith(bytes, MAPPED_PREFIX)
                || (startsWith(bytes, COMPATIBLE_PREFIX) && !isLoopbackOrUnspecified(address))) {
            return List.of(extractIpv4(bytes, 12));
        }
        if (startsWith(bytes, NAT64_PREFIX)) {
            return List.of(address, extractIpv4(bytes, 12));
        }
        return startsWith(bytes, SIX_TO_FOUR_PREFIX) ? List.of(address, extractIpv4(bytes, 2)) : List.of(address);
    }

    private static boolean isLoopbackOrUnspecified(InetAddress address) {
        return address.isLoopbackAddress() || address.isAnyLocalAddress();
    }

    private static boolean startsWith(byte[] address, byte[] prefix) {
        return Arrays.equals(address, 0, prefix.length, prefix, 0, prefix.length);
    }

    private static InetAddress extractIpv4(byte[] address, int offset) {
        try {
            return InetAddress.getByAddress(Arrays.copyOfRange(address, offset, offset + 4));
        } catch (UnknownHostException e) {
            throw new IllegalStateException(e); // This cannot happen, because any four bytes form a valid IPv4 address.
        }
    }
}
