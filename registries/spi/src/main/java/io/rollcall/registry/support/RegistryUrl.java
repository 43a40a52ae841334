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
 * The URL of a registry with its own scheme, such as {@code consul://10.0.0.5:8500?dc=dc1}, for any protocol. Unknown
 * and repeated parameters are refused. For backends. Immutable.
 *
 * <p>Messages of the exceptions begin with {@code registry:}, and contain the names of parameters but not their values,
 * which may be secrets.
 *
 * @since 0.1
 */
public final class RegistryUrl {
    private static final Pattern WITH_PORT = Pattern.compile(".*:[0-9]+");

    private final HttpUrl url;
    private final HttpUrl base;
    private final boolean hasHost;
    private final Form form;

    /**
     * The form of the URLs of one kind of registry.
     *
     * @param product the registry's name in messages, such as {@code Consul}
     * @param scheme the scheme for HTTP, in lower case; with an {@code s} appended, it means HTTPS
     * @param port the default port for HTTP; 0 if the registry has none, such as a folder
     * @param securePort the default port for HTTPS; 0 if the registry does not support HTTPS
     * @param parameters the names of the query parameters
     * @param needsHost whether a URL must name a host; without a host, as in {@code dns:}, the machine's own
     *     configuration applies
     * @since 0.1
     */
    public record Form(
            String product, String scheme, int port, int securePort, Set<String> parameters, boolean needsHost) {
        public Form {
            parameters = Set.copyOf(parameters);
        }

        /** A form in which every URL names a host. */
        public Form(String product, String scheme, int port, int securePort, Set<String> parameters) {
            this(product, scheme, port, securePort, parameters, true);
        }

        /** One scheme, or both. */
        public Set<String> schemes() {
            return securePort == 0 ? Set.of(scheme) : Set.of(scheme, scheme + "s");
        }

        @Override
        public String toString() {
            String plain = scheme + "://host:" + port;
            return securePort == 0 ? plain : plain + " or " + scheme + "s://host:" + securePort;
        }
    }

    /** @param authority null if it names no host, and {@code url} one that means nothing */
    private RegistryUrl(HttpUrl url, @Nullable String authority, Form form) {
        HttpUrl.Builder bare = url.newBuilder().query(null).username("").password("");
        int usual = url.isHttps() ? form.securePort : form.port;
        if (usual > 0 && (authority == null || !WITH_PORT.matcher(authority).matches())) {
            bare.port(usual);
        }
        this.url = url;
        this.base = bare.build();
        this.hasHost = authority != null;
        this.form = form;
    }

    /** @throws IllegalArgumentException if it is not of this form */
    public static RegistryUrl parse(URI uri, Form form) {
        String scheme = Objects.requireNonNullElse(uri.getScheme(), "").toLowerCase(Locale.ROOT);
        String rest = uri.toString().substring(scheme.length());
        String authority = uri.getRawAuthority();
        if (authority == null) {
            rest = rest.replaceFirst("^:(//)?", "://localhost");
        }
        HttpUrl url = HttpUrl.parse((scheme.equals(form.scheme + "s") ? "https" : "http") + rest);
        if (url == null
                || url.fragment() != null
                || (authority == null && form.needsHost)
                || !form.schemes().contains(scheme)) {
            throw new IllegalArgumentException("registry: not a URL of " + form.product + " (expected: " + form
                    + ", with no query parameter but " + new TreeSet<>(form.parameters) + ")");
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
     * The URLs in one with several hosts, such as {@code zookeeper://host:2181,host:2181}. They differ in nothing but
     * host and port.
     *
     * @throws IllegalArgumentException if one is not of this form, or has no host between commas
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
     * Whether the URL has a user or a password; {@link io.rollcall.registry.BackendContext#credentials} contains them,
     * too.
     */
    public boolean hasUserInfo() {
        return !url.username().isEmpty() || !url.password().isEmpty();
    }

    /** Whether the URL names a host. */
    public boolean hasHost() {
        return hasHost;
    }

    /** The host: a name, which may contain an underscore, or an IP address. Meaningless if the URL names none. */
    public String host() {
        return base.host();
    }

    /** The port of the URL, or else the default one. */
    public int port() {
        return base.port();
    }

    /**
     * The address for HTTP, without user info and query. If there is no host, only its path has a meaning. Read the
     * host and the port from {@link #host()} and {@link #port()}: a {@code URI} has none for a name with an underscore,
     * or for HTTP's own port.
     */
    public URI base() {
        return base.uri();
    }

    /**
     * The address of the registry's API, without a slash at the end: with the URL's path, or {@code usual} if it has
     * none.
     *
     * @param usual one segment of plain letters
     */
    public URI api(String usual) {
        String address = base().toString();
        return URI.create(base.encodedPath().equals("/") ? address + usual : address.replaceFirst("/$", ""));
    }

    /** The value of a parameter, or null if it is absent or blank. */
    public @Nullable String parameter(String name) {
        List<@Nullable String> values = url.queryParameterValues(name);
        if (values.size() > 1) {
            throw new IllegalArgumentException(
                    "registry: query " + name + " " + values.size() + " times (expected: once)");
        }
        return values.isEmpty() || Objects.requireNonNullElse(values.get(0), "").isBlank() ? null : values.get(0);
    }

    /**
     * The value of a parameter that must match a regular expression, or null if it is absent or blank.
     *
     * @param rule what matches, in words
     */
    public @Nullable String parameter(String name, String legal, String rule) {
        String value = parameter(name);
        if (value != null && !value.matches(legal)) {
            throw new IllegalArgumentException("registry: query " + name + " (expected: " + rule + ")");
        }
        return value;
    }

    /** The values of a parameter that may be repeated, without blank ones. */
    public List<String> parameters(String name) {
        return url.queryParameterValues(name).stream()
                .filter(Objects::nonNull)
                .filter(value -> !value.isBlank())
                .toList();
    }

    /**
     * The value of a parameter such as {@code 500ms}, {@code 30s} or {@code 5m}.
     *
     * @param absent the default value
     */
    public Duration duration(String name, Duration absent, Duration least, Duration most) {
        String value = parameter(name);
        if (value == null) {
            return absent;
        }
        Duration duration = DurationParser.parse(value).orElse(Duration.ZERO);
        if (duration.compareTo(least) < 0 || duration.compareTo(most) > 0) {
            throw new IllegalArgumentException("registry: query " + name + " (expected: from " + text(least) + " to "
                    + text(most) + ", as in " + name + "=" + text(absent) + ")");
        }
        return duration;
    }

    /**
     * The value of a parameter that is a number from 1 on.
     *
     * @param absent the default value
     */
    public int number(String name, int absent, int most) {
        String value = parameter(name);
        int number = value == null ? absent : value.matches("[0-9]{1,9}") ? Integer.parseInt(value) : 0;
        if (value != null && (number < 1 || number > most)) {
            throw new IllegalArgumentException("registry: query " + name + " (expected: 1 to " + most + ")");
        }
        return number;
    }

    private static String text(Duration duration) {
        long millis = duration.toMillis();
        return millis % 60_000 == 0
                ? millis / 60_000 + "m"
                : millis % 1_000 == 0 ? millis / 1_000 + "s" : millis + "ms";
    }

    /** Scheme, host, port and path: without secrets, and the same in every process. */
    @Override
    public String toString() {
        String name =
                hasHost ? base.toString().replaceFirst("^http", form.scheme) : form.scheme + ":" + base.encodedPath();
        return name.replaceFirst("/$", "");
    }
}
