package io.rollcall.loadbalancer.route;

import io.rollcall.model.Internal;
import io.rollcall.model.ServiceInstance;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gives other packages of Rollcall access to the package-private methods of {@link Subset} and {@link Route}, where
 * they are documented.
 *
 * @hidden
 */
@Internal
public final class InternalRouting {
    private InternalRouting() {}

    /**
     * A condition that compares a metadata entry of an instance with an attribute of the request.
     *
     * @param key the key of the metadata entry
     * @param attribute the name of the request attribute or header
     * @param lookup converts the attribute's value to a metadata value, or is null if the two values must be equal
     */
    public record Comparison(
            String key, String attribute, @Nullable Function<String, @Nullable String> lookup) {}

    public static List<Subset> mergeByKey(List<Subset> inheritedSubsets, List<Subset> overrides) {
        return Subset.mergeByKey(inheritedSubsets, overrides);
    }

    public static Subset anyEnv(Set<String> envs, boolean includesAbsent) {
        return Subset.anyEnv(envs, includesAbsent);
    }

    public static boolean hasKey(Subset subset, String key) {
        return subset.hasKey(key);
    }

    public static Subset filterKeys(Subset subset, Predicate<String> keys) {
        return subset.filterKeys(keys);
    }

    public static String mismatch(Subset subset, ServiceInstance instance) {
        return subset.mismatch(instance);
    }

    public static Subset forAllRequests(Subset subset) {
        return subset.forAllRequests();
    }

    public static Subset requireUnranked(Subset subset) {
        return subset.requireUnranked();
    }

    public static @Nullable Comparator<ServiceInstance> order(Subset subset) {
        return subset.order();
    }

    public static List<Map.Entry<String, String>> requiredEntries(Subset subset) {
        return subset.requiredEntries();
    }

    public static Stream<Comparison> comparisons(Subset subset) {
        return subset.comparisons();
    }

    public static Subset bound(Subset subset, Comparison comparison, String value) {
        return subset.bound(comparison, value);
    }

    public static Route bound(Route route, Comparison comparison, String value) {
        return route.withSubsets(subset -> subset.bound(comparison, value));
    }

    public static Subset forAnyRequest(Subset subset) {
        return subset.forAnyRequest();
    }

    public static Route validated(Route route) {
        return route.validated();
    }

    public static @Nullable Comparison comparison(Route route) {
        return route.comparison();
    }

    public static Stream<Subset> subsets(Route route) {
        return route.subsets();
    }

    public static Route withSubsets(Route route, UnaryOperator<Subset> change) {
        return route.withSubsets(change);
    }
}
