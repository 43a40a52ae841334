package io.rollcall.registry.support;

import io.rollcall.loadbalancer.internal.text.DurationParser;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import okhttp3.HttpUrl;
import org.jspecify.annotations.Nullable;

/**
 * A parsed registry URL with a registry-specific scheme, such as {@code consul://10.0.0.5:8500?dc=dc1}. Unknown and
 * repeated query parameters are rejected, unless a parameter takes a list. This class works with any protocol and is
 * immutable.
 *
 * <p>Exception messages start with {@code registry:}. The messages include parameter names but not parameter values,
 * which may be secrets.
 *
 * @since 0.1
 */
public final class RegistryUrl {
    private static final Pattern HOST_AND_PORT = Pattern.compile(".*:[0-9]+");

    private final HttpUrl url;
    private final HttpUrl base;
    private final boolean hasHost;
    private final Form form;

    /**
     * The URL syntax of one kind of registry.
     *
     * @param product the registry name used in messages, such as {@code Consul}
     * @param scheme the lower-case scheme for HTTP. Appending {@code s} to the scheme selects HTTPS
     * @param port the default HTTP port, or 0 if the registry has no port, as with a directory
     * @param securePort the default HTTPS port, or 0 if the registry does not support HTTPS
     * @param parameters the names of the supported query parameters
     * @param needsHost whether the URL must include a host. For a URL without a host, such as {@code dns:}, the system
     *     configuration applies
     * @since 0.1
     */
    public record Form(
            String product, String scheme, int port, int securePort, Set<String> parameters, boolean needsHost) {
        public Form {
            parameters = Set.copyOf(parameters);
        }

        /** Creates a syntax that requires a host. */
        public Form(String product, String scheme, int port, int securePort, Set<String> parameters) {
            this(product, scheme, port, securePort, parameters, true);
        }

        /** Returns the plain scheme, and also the TLS scheme if the registry supports HTTPS. */
        public Set<String> schemes() {
            return securePort == 0 ? Set.of(scheme) : Set.of(scheme, scheme + "s");
        }

        @Override
        public String toString() {
            String plainUrl = scheme + "://host:" + port;
            return securePort == 0 ? plainUrl : plainUrl + " or " + scheme + "s://host:" + securePort;
        }
    }

    /**
     * Creates a parsed URL.
     *
     * @param authority the authority, or null if the URL has no host. In that case, {@code url} has a placeholder host
     */
    private RegistryUrl(HttpUrl url, @Nullable String authority, Form form) {
        HttpUrl.Builder builder = url.newBuilder().query(null).username("").password("");
        int defaultPort = url.isHttps() ? form.securePort : form.port;
        if (defaultPort > 0
                && (authority == null || !HOST_AND_PORT.matcher(authority).matches())) {
            builder.port(defaultPort);
        }
        this.url = url;
        this.base = builder.build();
        this.hasHost = authority != null;
        this.form = form;
    }

    /**
     * Parses a registry URL.
     *
     * @throws IllegalArgumentException if {@code uri} does not match {@code form}
     */
    public static RegistryUrl parse(URI uri, Form form) {
        Objects.requireNonNull(uri, "uri");
        Objects.requireNonNull(form, "form");
        String scheme = Objects.requireNonNullElse(uri.getScheme(), "").toLowerCase(Locale.ROOT);
        String remainder = uri.toString().substring(scheme.length());
        String authority = uri.getRawAuthority();
        if (authority == null) {
            remainder = remainder.replaceFirst("^:(//)?", "://localhost");
        }
        HttpUrl url = HttpUrl.parse((scheme.equals(form.scheme + "s") ? "https" : "http") + remainder);
        if (url == null
                || url.fragment() != null
                || (authority == null && form.needsHost)
                || !form.schemes().contains(scheme)) {
            throw new IllegalArgumentException("registry: not a URL of " + form.product + " (expected: " + form
                    + ", with only the query parameters " + new TreeSet<>(form.parameters) + ")");
        }
        for (String name : url.queryParameterNames()) {
            if (!form.parameters.contains(name)) {
                throw new IllegalArgumentException(
                        "registry: query \"" + name + "\" (expected: any of " + new TreeSet<>(form.parameters) + ")");
            }
        }
        return new RegistryUrl(url, authority, form);
    }

    /**
     * Parses a URL with comma-separated hosts, such as {@code zookeeper://host:2181,host:2181}, into one URL per host.
     * The results differ only in host and port.
     *
     * @throws IllegalArgumentException if a host is empty, or if a URL does not match {@code form}
     */
    public static List<RegistryUrl> parseEach(URI uri, Form form) {
        String authority = Objects.requireNonNullElse(uri.getRawAuthority(), "");
        List<String> hosts = List.of(authority.split(",", -1));
        if (hosts.size() > 1 && hosts.contains("")) {
            throw new IllegalArgumentException(
                    "registry: an empty host (expected: " + form + ",host:" + form.port + ")");
        }
        return hosts.stream()
                .map(host -> URI.create(uri.toString().replace("//" + authority, "//" + host)))
                .map(host -> parse(host, form))
                .toList();
    }

    /**
     * Returns whether the URL includes a user name or password. The user name and password are available from
     * {@link io.rollcall.registry.BackendContext#credentials}.
     */
    public boolean hasUserInfo() {
        return !url.username().isEmpty() || !url.password().isEmpty();
    }

    /** Returns whether the URL includes a host. */
    public boolean hasHost() {
        return hasHost;
    }

    /**
     * Returns the host name or IP address. A host name may contain underscores. The result is undefined if
     * {@link #hasHost()} is false.
     */
    public String host() {
        return base.host();
    }

    /** Returns the port of the URL, or the default port if the URL has none. */
    public int port() {
        return base.port();
    }

    /**
     * Returns the HTTP or HTTPS base URI, without user info and query. If the URL has no host, only the path is
     * meaningful. To get the host and port, use {@link #host()} and {@link #port()} instead of the returned URI.
     * {@code URI.getHost()} returns null for a name with an underscore, and {@code URI.getPort()} returns -1 for the
     * default HTTP port.
     */
    public URI base() {
        return base.uri();
    }

    /**
     * Returns the URI of the registry's API, without a trailing slash. If the URL has no path, {@code defaultPath} is
     * used as the path.
     *
     * @param defaultPath the default path, which must be a single segment of letters
     */
    public URI api(String defaultPath) {
        String address = base().toString();
        return URI.create(base.encodedPath().equals("/") ? address + defaultPath : address.replaceFirst("/$", ""));
    }

    /**
     * Returns the value of a query parameter, or null if the parameter is absent or blank.
     *
     * @throws IllegalArgumentException if the parameter is repeated
     */
    public @Nullable String parameter(String name) {
        List<@Nullable String> values = url.queryParameterValues(name);
        if (values.size() > 1) {
            throw new IllegalArgumentException(
                    "registry: query " + name + " " + values.size() + " times (expected: once)");
        }
        return values.isEmpty() || Objects.requireNonNullElse(values.get(0), "").isBlank() ? null : values.get(0);
    }

    /**
     * Returns the value of a query parameter, or null if the parameter is absent or blank.
     *
     * @param regex the regular expression that the value must match
     * @param rule a description of the valid values, used in the error message
     * @throws IllegalArgumentException if the parameter is repeated or does not match
     */
    public @Nullable String parameter(String name, String regex, String rule) {
        String value = parameter(name);
        if (value != null && !value.matches(regex)) {
            throw new IllegalArgumentException("registry: query " + name + " (expected: " + rule + ")");
        }
        return value;
    }

    /** Returns the non-blank values of a repeatable query parameter. */
    public List<String> parameters(String name) {
        return url.queryParameterValues(name).stream()
                .filter(Objects::nonNull)
                .filter(value -> !value.isBlank())
                .toList();
    }

    /**
     * Returns the value of a duration parameter, such as {@code 500ms}, {@code 30s} or {@code 5m}.
     *
     * @param defaultValue the default value
     * @throws IllegalArgumentException if the value is malformed or is not between {@code min} and {@code max}
     */
    public Duration duration(String name, Duration defaultValue, Duration min, Duration max) {
        String value = parameter(name);
        if (value == null) {
            return defaultValue;
        }
        Duration duration = DurationParser.parse(value).orElse(Duration.ZERO);
        if (duration.compareTo(min) < 0 || duration.compareTo(max) > 0) {
            throw new IllegalArgumentException("registry: query " + name + " (expected: from " + formatDuration(min)
                    + " to " + formatDuration(max) + ", as in " + name + "=" + formatDuration(defaultValue) + ")");
        }
        return duration;
    }

    /**
     * Returns the value of a positive integer parameter.
     *
     * @param defaultValue the default value
     * @throws IllegalArgumentException if the value is not between 1 and {@code max}
     */
    public int number(String name, int defaultValue, int max) {
        String value = parameter(name);
        if (value == null) {
            return defaultValue;
        }
        int number = value.matches("[0-9]{1,9}") ? Integer.parseInt(value) : 0;
        if (number < 1 || number > max) {
            throw new IllegalArgumentException("registry: query " + name + " (expected: 1 to " + max + ")");
        }
        return number;
    }

    private static String formatDuration(Duration duration) {
        long millis = duration.toMillis();
        if (millis % 60_000 == 0) {
            return millis / 60_000 + "m";
        }
        return millis % 1_000 == 0 ? millis / 1_000 + "s" : millis + "ms";
    }

    /** Returns the scheme, host, port and path. The result contains no secrets and is identical in every process. */
    @Override
    public String toString() {
        String name =
                hasHost ? base.toString().replaceFirst("^http", form.scheme) : form.scheme + ":" + base.encodedPath();
        return name.replaceFirst("/$", "");
    }
}
