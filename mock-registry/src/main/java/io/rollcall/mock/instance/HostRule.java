package io.rollcall.mock.instance;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Validates the host name or IP address of an instance, without a DNS lookup.
 *
 * <p>This class rejects unspecified, link-local, multicast and broadcast addresses, even if they are embedded in an
 * IPv6 address. An attacker could register such an address to make clients call internal services of their machine or
 * cloud. Loopback addresses are allowed. The last part of a host name must not be a number, because some URL parsers
 * would read the name as an IPv4 address.
 */
final class HostRule {
    private static final int MAX_LENGTH = 253;
    private static final Pattern NAME = Pattern.compile(
            "[A-Za-z0-9_]([A-Za-z0-9_-]{0,61}[A-Za-z0-9_])?(\\.[A-Za-z0-9_]([A-Za-z0-9_-]{0,61}[A-Za-z0-9_])?)*\\.?");
    private static final Pattern NUMERIC_END = Pattern.compile("(.*\\.)?([0-9]+|0[xX][0-9A-Fa-f]*)\\.?");
    private static final String OCTET = "(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])";
    private static final String IPV4 = "(" + OCTET + "\\.){3}" + OCTET;
    /** The address syntax of RFC 4291, section 2.2. The JDK is more lenient and accepts longer groups and octets. */
    private static final Pattern ADDRESS =
            Pattern.compile(IPV4 + "|([0-9A-Fa-f]{0,4}:){2,8}([0-9A-Fa-f]{0,4}|" + IPV4 + ")");
    /** Matches unspecified and broadcast IPv4 addresses in hexadecimal notation. */
    private static final Pattern UNUSABLE_IPV4 = Pattern.compile("00.{6}|f{8}");
    /** Matches IPv6 addresses that embed an IPv4 address: 6to4 (RFC 3056), IPv4-compatible and NAT64. */
    private static final Pattern EMBEDDED_IPV4 = Pattern.compile("(2002|0{24}|0064ff9b0{16})(?<ipv4>.{8}).*");

    private HostRule() {}

    static boolean isValid(String host) {
        if (host.isEmpty() || host.length() > MAX_LENGTH) {
            return false;
        }
        boolean isAddress = host.indexOf(':') >= 0 || NUMERIC_END.matcher(host).matches();
        return isAddress ? isUsable(host) : NAME.matcher(host).matches();
    }

    private static boolean isUsable(String text) {
        try {
            // The string is an IP address, so no DNS lookup occurs.
            return ADDRESS.matcher(text).matches() && isUsable(InetAddress.getByName(text));
        } catch (UnknownHostException e) {
            return false;
        }
    }

    private static boolean isUsable(InetAddress address) throws UnknownHostException {
        String hex = HexFormat.of().formatHex(address.getAddress());
        if (address.isLinkLocalAddress()
                || address.isMulticastAddress()
                || UNUSABLE_IPV4.matcher(hex).matches()) {
            return false;
        }
        Matcher matcher = EMBEDDED_IPV4.matcher(hex);
        return address.isLoopbackAddress()
                || !matcher.matches()
                || isUsable(InetAddress.getByAddress(HexFormat.of().parseHex(matcher.group("ipv4"))));
    }
}
