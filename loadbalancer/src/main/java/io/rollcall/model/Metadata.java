package io.rollcall.model;

import java.util.Set;

/**
 * The metadata keys that Rollcall itself reads.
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

    private Metadata() {}
}
