package io.rollcall.internal.discovery;

import io.rollcall.model.InstanceStatus;
import io.rollcall.model.Metadata;
import io.rollcall.model.ServiceInstance;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import okhttp3.HttpUrl;

/**
 * Reduces the entries of a service to one per address, so that each address gets one share of the traffic. An address
 * has several entries if a process crashed and came back with another id, if another tool also registers the process,
 * if the process is in several registries, or if replicas register the address of their router. {@link AddressEntries}
 * chooses among them.
 *
 * <p>An address that is a last resort counts as UP if no other address takes traffic. Otherwise it counts as DRAINING,
 * so the balancer uses it only for requests whose route allows no instance that is UP.
 *
 * <p>Not threadsafe.
 */
final class DuplicateEntries {
    /** The limit of {@link ServiceInstance}. */
    private static final int MAX_METADATA = 64;

    /** The addresses whose earlier entries still matter. */
    private final Map<String, AddressEntries> remembered = new HashMap<>();

    /**
     * An entry of a registry's list.
     *
     * @param registry the registry's number
     * @param isOverdue whether the registry has not heard from the instance
     */
    record Entry(ServiceInstance instance, int registry, boolean isOverdue) {
        Entry draining() {
            return new Entry(
                    instance.toBuilder().status(InstanceStatus.DRAINING).build(), registry, isOverdue);
        }

        /** The mark tells the relay, and people, that neither the instance nor an operator has set the status. */
        Entry asLastResort() {
            ServiceInstance.Builder marked = instance.toBuilder().status(InstanceStatus.DRAINING);
            if (instance.metadata().size() < MAX_METADATA) {
                marked.metadata(Metadata.LAST_RESORT, "true");
            }
            return new Entry(marked.build(), registry, isOverdue);
        }

        boolean takesTraffic() {
            return instance.status() == InstanceStatus.UP && instance.weight() > 0;
        }

        /** Returns whether another tool registered the instance. Only Rollcall sets a generation. */
        boolean isForeign() {
            return instance.generation() == 0;
        }
    }

    /** Returns whether the only registry, whose last list was {@code before}, lists no address twice. */
    boolean areNone(List<ServiceInstance> served, List<ServiceInstance> before) {
        Set<String> addresses = new HashSet<>();
        boolean areAsBefore = served.size() == before.size()
                && IntStream.range(0, served.size())
                        .allMatch(i -> served.get(i).port() == before.get(i).port()
                                && served.get(i).host().equals(before.get(i).host()));
        return remembered.isEmpty()
                && (areAsBefore || served.stream().allMatch(instance -> addresses.add(address(instance))));
    }

    /** Returns the host and port in a canonical spelling. */
    private static String address(ServiceInstance instance) {
        String host = instance.host();
        if (host.indexOf(':') >= 0) {
            host = new HttpUrl.Builder().scheme("http").host(host).build().host();
        }
        return host.toLowerCase(Locale.ROOT) + " " + instance.port();
    }

    /**
     * Returns at most one entry for each address.
     *
     * @param hasLeft tests whether an entry that is no longer listed was removed on purpose
     */
    List<Entry> onePerAddress(List<Entry> all, Predicate<Entry> hasLeft, long nowNanos) {
        Map<String, List<Entry>> byAddress = new LinkedHashMap<>();
        for (Entry entry : all) {
            byAddress
                    .computeIfAbsent(address(entry.instance), a -> new ArrayList<>(1))
                    .add(entry);
        }
        remembered.keySet().retainAll(byAddress.keySet());
        List<AddressEntries.Choice> choices = new ArrayList<>();
        byAddress.forEach((address, entries) -> {
            if (entries.size() == 1 && !remembered.containsKey(address)) {
                choices.add(new AddressEntries.Choice(entries.get(0), false));
                return;
            }
            AddressEntries history = remembered.computeIfAbsent(address, a -> new AddressEntries());
            history.update(entries, hasLeft, nowNanos).ifPresent(choices::add);
            if (history.isSettled()) {
                remembered.remove(address);
            }
        });
        boolean isServed = choices.stream()
                .anyMatch(choice -> !choice.isLastResort() && choice.entry().takesTraffic());
        return choices.stream()
                .map(choice ->
                        choice.isLastResort() && isServed ? choice.entry().asLastResort() : choice.entry())
                .toList();
    }
}
