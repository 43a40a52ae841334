package io.rollcall.gossip;

import io.rollcall.registry.support.RegistryUrl;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A parsed gossip URL, with the seed members and the options.
 *
 * <pre>gossip://10.0.0.1:7946,seeds.example?advertise=eth0&amp;keyFile=/etc/rollcall/gossip.key</pre>
 *
 * @param seeds the unresolved seed addresses. If the URL has no host, the seeds are the default ports on the loopback
 *     address
 * @param advertise the address or interface name to advertise. If null, the member advertises the local address from
 *     which it reaches a seed
 * @param port the port to bind, or 0 to use the first free default port. If all default ports are in use, any free port
 *     is used
 * @param name the member name, or null to derive the name from the address
 * @param keys the key file, or null to disable encryption
 * @param peers the file in which known members are saved, or null
 */
record GossipUrl(
        List<InetSocketAddress> seeds,
        @Nullable String advertise,
        int port,
        @Nullable String name,
        @Nullable KeyFile keys,
        @Nullable Path peers,
        GossipTiming timing) {
    static final int DEFAULT_PORT = 7946;
    /**
     * The number of consecutive default ports. Each process binds the first free default port and looks for members on
     * the other default ports. Processes on one host therefore find each other without configuration.
     */
    static final int DEFAULT_PORT_COUNT = 16;

    static final RegistryUrl.Form FORM = new RegistryUrl.Form(
            "a gossip cluster",
            "gossip",
            DEFAULT_PORT,
            0,
            Set.of(
                    "advertise",
                    "exchange",
                    "gossip",
                    "gossipTo",
                    "gossipToDead",
                    "indirectProbes",
                    "keyFile",
                    "name",
                    "peers",
                    "port",
                    "probe",
                    "probeTimeout",
                    "profile",
                    "retransmissions",
                    "suspicion",
                    "unencrypted"),
            false);

    private static final Duration MIN_DURATION = Duration.ofMillis(10);
    private static final Duration MAX_DURATION = Duration.ofMinutes(60);
    private static final Map<String, GossipTiming> PROFILES =
            Map.of("lan", GossipTiming.LAN, "wan", GossipTiming.WAN, "local", GossipTiming.LOCAL);

    /**
     * Parses a gossip URL.
     *
     * @throws IllegalArgumentException if the URL is invalid, or if it would send unencrypted traffic to other hosts
     *     without {@code unencrypted=true}
     */
    static GossipUrl of(URI uri) {
        List<RegistryUrl> urls = RegistryUrl.parseEach(uri, FORM);
        RegistryUrl firstUrl = urls.get(0);
        if (!firstUrl.base().getPath().equals("/")) {
            throw new IllegalArgumentException(
                    "registry: a gossip URL must not have a path. Next: use the form gossip://host:7946,host:7946.");
        }
        List<InetSocketAddress> seeds =
                firstUrl.hasHost() ? urls.stream().flatMap(GossipUrl::seeds).toList() : localSeeds("127.0.0.1");
        String keyFile = firstUrl.parameter("keyFile");
        String peers = firstUrl.parameter("peers");
        GossipUrl url = new GossipUrl(
                seeds,
                firstUrl.parameter("advertise"),
                firstUrl.number("port", 0, 65_535),
                firstUrl.parameter("name", "[A-Za-z0-9.-]{1,128}", "1 to 128 of A-Z a-z 0-9 . -"),
                keyFile == null ? null : KeyFile.read(Path.of(keyFile)),
                peers == null ? null : Path.of(peers),
                timing(firstUrl));
        if (keyFile == null && !url.isLocal() && !"true".equals(firstUrl.parameter("unencrypted"))) {
            throw new IllegalArgumentException(
                    "registry: gossip beyond this machine without a key (expected: keyFile=FILE,"
                            + " with a key from \"serf keygen\" or \"openssl rand -base64 32\"; or unencrypted=true,"
                            + " which lets anyone who can reach the port add and remove instances)");
        }
        return url;
    }

    /**
     * Returns the ports to try, in order. The list contains port 0 (any free port) several times. The operating system
     * may pick a port that is free for TCP but in use for UDP, and binding must then be retried.
     */
    List<Integer> ports() {
        return port != 0
                ? List.of(port)
                : IntStream.concat(
                                IntStream.range(DEFAULT_PORT, DEFAULT_PORT + DEFAULT_PORT_COUNT), IntStream.of(0, 0, 0))
                        .boxed()
                        .toList();
    }

    private static Stream<InetSocketAddress> seeds(RegistryUrl url) {
        return isLoopback(url.host()) && url.port() == DEFAULT_PORT
                ? localSeeds(url.host()).stream()
                : Stream.of(InetSocketAddress.createUnresolved(url.host(), url.port()));
    }

    private static List<InetSocketAddress> localSeeds(String host) {
        return IntStream.range(DEFAULT_PORT, DEFAULT_PORT + DEFAULT_PORT_COUNT)
                .mapToObj(port -> InetSocketAddress.createUnresolved(host, port))
                .toList();
    }

    private static boolean isLoopback(String host) {
        return host.equals("localhost") || host.equals("::1") || host.startsWith("127.");
    }

    /** Returns whether the cluster is limited to this host. */
    boolean isLocal() {
        return advertise == null
                ? seeds.stream().allMatch(seed -> isLoopback(seed.getHostString()))
                : isLoopback(advertise);
    }

    private static GossipTiming timing(RegistryUrl url) {
        GossipTiming defaults = PROFILES.get(Objects.requireNonNullElse(url.parameter("profile"), "lan"));
        if (defaults == null) {
            throw new IllegalArgumentException("registry: the query parameter profile must be lan, wan or local");
        }
        Duration probe = duration(url, "probe", defaults.probeInterval());
        Duration probeTimeout = duration(url, "probeTimeout", defaults.probeTimeout());
        if (probeTimeout.compareTo(probe) >= 0) {
            throw new IllegalArgumentException(
                    "registry: the query parameter probeTimeout must be less than probe, which is " + probe.toMillis()
                            + "ms");
        }
        return new GossipTiming(
                probe,
                probeTimeout,
                url.number("suspicion", defaults.suspicionMultiplier(), 100),
                duration(url, "gossip", defaults.gossipInterval()),
                url.number("gossipTo", defaults.fanout(), 100),
                duration(url, "exchange", defaults.exchangeInterval()),
                url.number("indirectProbes", defaults.indirectProbes(), 100),
                url.number("retransmissions", defaults.retransmissions(), 100),
                duration(url, "gossipToDead", defaults.gossipToDead()),
                true);
    }

    private static Duration duration(RegistryUrl url, String name, Duration defaultValue) {
        return url.duration(name, defaultValue, MIN_DURATION, MAX_DURATION);
    }

    /** Returns the seed addresses, which identify the cluster. */
    @Override
    public String toString() {
        return seeds.equals(localSeeds("127.0.0.1"))
                ? "gossip:"
                : seeds.stream().map(GossipUrl::formatSeed).collect(Collectors.joining(",", "gossip://", ""));
    }

    private static String formatSeed(InetSocketAddress seed) {
        String host = seed.getHostString();
        return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + seed.getPort();
    }
}
