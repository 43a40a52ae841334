package io.rollcall.mock.internal.http;

import io.rollcall.mock.internal.http.ProblemDetail.Kind;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.HeaderValues;
import io.undertow.util.Headers;
import java.util.Collection;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Validates the {@code Host} header to prevent DNS rebinding attacks. In a DNS rebinding attack, the attacker's domain
 * resolves to the registry's address. The browser's requests then carry the attacker's domain in {@code Host}. This
 * policy allows only IP addresses, {@code localhost}, the listening host and configured names. Immutable.
 */
public final class HostPolicy {
    /** The wildcard that allows every host name. */
    static final String ANY = "*";

    private static final Pattern IPV4 = Pattern.compile("[0-9]{1,3}(\\.[0-9]{1,3}){3}");
    private static final Pattern IPV6 = Pattern.compile("\\[[0-9A-Fa-f:.]+]");
    private static final Pattern PORT = Pattern.compile(":[0-9]{0,5}$");

    private final Set<String> names;

    /**
     * Creates a policy that allows the given names in addition to IP addresses and localhost.
     *
     * @param names host names without ports, or {@link #ANY} to allow every name
     */
    public HostPolicy(Collection<String> names) {
        this.names = names.stream().map(HostPolicy::normalizeHost).collect(Collectors.toCollection(TreeSet::new));
    }

    /** @throws ProblemException if the request names a host that is not allowed */
    public void check(HttpServerExchange exchange) {
        HeaderValues hosts = exchange.getRequestHeaders().get(Headers.HOST);
        // Only HTTP/1.0 requests can omit Host, and browsers do not use HTTP/1.0.
        if (hosts == null || hosts.size() == 1 && isAllowed(hosts.getFirst())) {
            return;
        }
        throw new ProblemException(
                Kind.UNKNOWN_HOST,
                "Host",
                ProblemDetail.displayText(String.join(", ", hosts)),
                "an IP address, localhost or an allowed host",
                "Call the registry by its IP address, or allow this name with --allowed-host"
                        + " (in Java: allowedHosts).");
    }

    private boolean isAllowed(String header) {
        String host = normalizeHost(PORT.matcher(header).replaceFirst(""));
        return IPV4.matcher(host).matches()
                || IPV6.matcher(host).matches()
                || host.equals("localhost")
                || host.endsWith(".localhost")
                || names.contains(host)
                || names.contains(ANY);
    }

    private static String normalizeHost(String name) {
        String lowerCaseName = name.toLowerCase(Locale.ROOT);
        return lowerCaseName.endsWith(".") ? lowerCaseName.substring(0, lowerCaseName.length() - 1) : lowerCaseName;
    }
}
