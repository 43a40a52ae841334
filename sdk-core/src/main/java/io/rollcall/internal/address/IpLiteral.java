package io.rollcall.internal.address;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.regex.Pattern;

/** Parses IP address literals without ever querying DNS. All methods are pure functions and are thread-safe. */
public final class IpLiteral {
    private static final Pattern DIGITS_AND_DOTS = Pattern.compile("[0-9.]+");
    /**
     * Matches an IPv4 address of four decimal numbers. Short forms such as 127.1 and leading zeros do not match,
     * because different parsers read them differently.
     */
    private static final Pattern IPV4 = Pattern.compile("(0|[1-9][0-9]{0,2})(\\.(0|[1-9][0-9]{0,2})){3}");

    private static final Pattern IPV6 = Pattern.compile("[0-9A-Fa-f:.]*:[0-9A-Fa-f:.]*");

    private IpLiteral() {}

    /**
     * Returns whether {@code host} looks like an IP address, which means that it has a colon or consists of digits and
     * dots. Invalid addresses such as {@code 999.1.1.1} also match.
     */
    public static boolean looksLikeAddress(String host) {
        return host.indexOf(':') >= 0 || DIGITS_AND_DOTS.matcher(host).matches();
    }

    /** Parses an IP address without brackets or scope. Returns empty if {@code text} is not a valid address. */
    static Optional<InetAddress> parse(String text) {
        if (!IPV4.matcher(text).matches() && !IPV6.matcher(text).matches()) {
            return Optional.empty();
        }
        try {
            return Optional.of(InetAddress.getByName(text));
        } catch (UnknownHostException e) {
            return Optional.empty();
        }
    }
}
