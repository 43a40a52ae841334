package io.rollcall;

import io.rollcall.model.ServiceInstance;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/** Creates test instances of the service {@code users}. */
public final class Fleet {
    public static final String SERVICE = "users";

    private Fleet() {}

    /** Returns a builder for an instance with the given id. */
    public static ServiceInstance.Builder instance(String id) {
        return ServiceInstance.named(SERVICE).id(id).host(id + ".test").port(8080);
    }

    /** Returns instances {@code i0}, {@code i1}, … with the default weight. */
    public static List<ServiceInstance> of(int size) {
        return weighted(size, i -> ServiceInstance.DEFAULT_WEIGHT);
    }

    /** Returns instances {@code i0}, {@code i1}, … whose weights are computed from their index. */
    public static List<ServiceInstance> weighted(int size, IntUnaryOperator weight) {
        return IntStream.range(0, size)
                .mapToObj(i -> instance("i" + i).weight(weight.applyAsInt(i)).build())
                .toList();
    }

    /** Returns instances {@code zone-1}, {@code zone-2}, … in the given zone. */
    public static List<ServiceInstance> inZone(String zone, int size) {
        return IntStream.rangeClosed(1, size)
                .mapToObj(i -> instance(zone + "-" + i).zone(zone).build())
                .toList();
    }

    /** Returns instances {@code i0}, {@code i1}, … with the given weights. */
    public static List<ServiceInstance> weights(int... weights) {
        return weighted(weights.length, i -> weights[i]);
    }

    /** Returns all instances except the one with the given id. */
    public static List<ServiceInstance> without(List<ServiceInstance> instances, String id) {
        return instances.stream().filter(i -> !i.id().equals(id)).toList();
    }

    /** Returns the instances in reverse order. */
    public static List<ServiceInstance> reversed(List<ServiceInstance> instances) {
        List<ServiceInstance> copy = new ArrayList<>(instances);
        Collections.reverse(copy);
        return copy;
    }
}
