package io.rollcall.loadbalancer.route;

/**
 * A weighted target of a route.
 *
 * <p>The constructor throws {@link IllegalArgumentException} if the weight is out of range.
 *
 * @param weight the weight relative to the route's other destinations, from 0 to 10,000
 * @param subset the instances that receive the requests
 * @since 0.1
 */
public record Destination(int weight, Subset subset) {
    /** The maximum weight of a destination. */
    public static final int MAX_WEIGHT = 10_000;

    public Destination {
        if (weight < 0 || weight > MAX_WEIGHT) {
            throw new IllegalArgumentException("weight: " + weight + " (expected: 0 to 10000)");
        }
    }
}
