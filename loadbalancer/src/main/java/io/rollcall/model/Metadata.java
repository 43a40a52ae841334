package io.rollcall.model;

import java.util.Set;

/**
 * The metadata keys that Rollcall itself reads.
 *
 * @since 0.1
 */
public final class Metadata {
    /** The version of the instance's code, preferably SemVer: {@code 1.4.0}. */
    public static final String VERSION = "version";
    /** The environment: {@code prod}, {@code staging}, … */
    public static final String ENV = "env";
    /** The zone, data centre or rack: instances of one zone are close to each other. */
    public static final String ZONE = "zone";
    /** The lane, a preview environment that shares the fleet: such an instance only gets the requests of its lane. */
    public static final String LANE = "lane";
    /** The share of traffic relative to other instances: an integer from 0 to 10,000. */
    public static final String WEIGHT = "weight";
    /** Prefix of further ports: {@code port.grpc} is read as {@code port("grpc")}. */
    public static final String PORT_PREFIX = "port.";
    /**
     * Set to {@code true} by discovery, not by instances. It marks an instance that reports UP, but is shown as
     * DRAINING because a newer process at its address is not UP or has left.
     */
    public static final String LAST_RESORT = "rollcall.last-resort";

    /** A template may leave these empty. They are none then, not the name of a zone or a lane. */
    static final Set<String> NAMES = Set.of(VERSION, ENV, ZONE, LANE);

    private Metadata() {}
}
