package io.rollcall.model.internal;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Validates the host of an instance, which must be a host name, an IPv4 address or an IPv6 address. Unspecified,
 * multicast and broadcast addresses are rejected, even if they are embedded in an IPv6 address. Link-local addresses
 * are allowed, because they may be valid in the caller's network. A host name is rejected if the part after its last
 * dot is a number. URL parsers and resolvers interpret such names inconsistently. This class does not resolve names.
 */
final class HostRule {
    private static final int MAX_LENGTH = 253;
    /** A label has 1 to 63 letters, digits, hyphens or underscores, and does not start or end with a hyphen. */
    private static final String LABEL = "[A-Za-z0-9_](?:[A-Za-z0-9_-]{0,61}[A-Za-z0-9_])?";

    private static final Pattern NAME = Pattern.compile(LABEL + "(?:\\." + LABEL + ")*\\.?");
    /** Matches a host name whose last part URL parsers treat as a decimal or hexadecimal number. */
    private static final Pattern NUMERIC_END = Pattern.compile("(?:.*\\.)?(?:[0-9]+|0[xX][0-9A-Fa-f]*)\\.?");

    private static final String OCTET = "(?:25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])";
    private static final String DOTTED_QUAD = "(?:" + OCTET + "\\.){3}" + OCTET;
    /** Matches IPv4 addresses except 0.0.0.0/8, 224.0.0.0/4 and the broadcast address. */
    private static final Pattern USABLE_IPV4 =
            Pattern.compile("(?!0\\.|22[4-9]|23[0-9]|255\\.255\\.255\\.255)" + DOTTED_QUAD);
    /** Matches the syntax of RFC 4291, section 2.2. The JDK is more lenient and accepts longer groups and octets. */
    private static final Pattern IPV6 =
            Pattern.compile("(?:[0-9A-Fa-f]{0,4}:){2,8}(?:[0-9A-Fa-f]{0,4}|" + DOTTED_QUAD + ")");
    /** Matches the 6to4 (RFC 3056), IPv4-compatible and NAT64 addresses, which embed an IPv4 address. */
    private static final Pattern EMBEDDING = Pattern.compile("(2002|0{24}|0064ff9b0{16})(?<ipv4>.{8}).*");

    private HostRule() {}

    static boolean isValid(String host) {
        if (host.isEmpty() || host.length() > MAX_LENGTH) {
            return false;
        }
        if (host.indexOf(':') >= 0) {
            return isUsableIpv6(host);
        }
        return USABLE_IPV4.matcher(host).matches()
                || (NAME.matcher(host).matches() && !NUMERIC_END.matcher(host).matches());
    }

    /** Validates an IPv6 literal. The JDK performs no DNS lookup for a host that contains a colon. */
    private static boolean isUsableIpv6(String text) {
        try {
            return IPV6.matcher(text).matches() && isUsable(InetAddress.getByName(text));
        } catch (UnknownHostException e) {
            return false;
        }
    }

    private static boolean isUsable(InetAddress address) throws UnknownHostException {
        if (address instanceof Inet4Address) {
            return USABLE_IPV4.matcher(address.getHostAddress()).matches();
        }
        Matcher embedding = EMBEDDING.matcher(HexFormat.of().formatHex(address.getAddress()));
        return !address.isMulticastAddress()
                && (address.isLoopbackAddress()
                        || !embedding.matches()
                        || isUsable(InetAddress.getByAddress(HexFormat.of().parseHex(embedding.group("ipv4")))));
    }
}
