package io.rollcall.model;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The metadata keys that Rollcall itself reads, and the rule for masking secret values. This class is thread-safe.
 *
 * @since 0.1
 */
public final class Metadata {
    /** The key for the version of the instance's code, preferably in SemVer format such as {@code 1.4.0}. */
    public static final String VERSION = "version";
    /** The key for the environment, such as {@code prod} or {@code staging}. */
    public static final String ENV = "env";
    /** The key for the instance's zone, data center or rack. */
    public static final String ZONE = "zone";
    /**
     * The key for the name of the instance's lane (a preview environment). An instance in a lane receives only the
     * requests for that lane.
     */
    @Experimental
    public static final String LANE = "lane";
    /** The key for the instance's relative traffic weight, an integer from 0 to 10,000. */
    public static final String WEIGHT = "weight";
    /** The key prefix for additional ports. For example, {@code port("grpc")} reads the entry {@code port.grpc}. */
    public static final String PORT_PREFIX = "port.";
    /**
     * The key that marks an instance as outdated, because a newer process has registered the same address. Service
     * discovery sets this key to {@code true} on the older instance if the newer process is not UP or has left.
     * Rollcall then treats the older instance as DRAINING, although that instance reported UP.
     */
    @Experimental
    public static final String LAST_RESORT = "rollcall.last-resort";

    /**
     * An empty value for one of these keys counts as no entry, because deployment templates may leave the value blank.
     */
    static final Set<String> NAMES = Set.of(VERSION, ENV, ZONE, LANE);

    private static final String MASK = "******";
    private static final Pattern SECRET_KEY =
            Pattern.compile("(?i)password|passwd|passphrase|secret|credential|(token|key|pwd|authorization)$");
    private static final Pattern SECRET_IN_URL =
            Pattern.compile("(?i)(?<=://)[^/?#\\s]+(?=@)|(?<=password=|secret=|token=)[^&;\\s]+");

    private Metadata() {}

    /**
     * Returns a metadata value as logs and messages may show it. A secret is replaced by {@code ******}. So are a URL's
     * user information, and its parameters that end with {@code password}, {@code secret} or {@code token}.
     *
     * <p>A value is a secret if its key contains {@code password}, {@code passwd}, {@code passphrase}, {@code secret}
     * or {@code credential}, or ends with {@code token}, {@code key}, {@code pwd} or {@code authorization}. Case is
     * ignored.
     */
    public static String maskSecret(String key, String value) {
        return SECRET_KEY.matcher(key).find()
                ? MASK
                : SECRET_IN_URL.matcher(value).replaceAll(MASK);
    }

    /** Returns a copy of {@code metadata} that is sorted by key, with {@linkplain #maskSecret secrets masked}. */
    public static Map<String, String> maskSecrets(Map<String, String> metadata) {
        Map<String, String> copy = new TreeMap<>(metadata);
        copy.replaceAll(Metadata::maskSecret);
        return copy;
    }
}
