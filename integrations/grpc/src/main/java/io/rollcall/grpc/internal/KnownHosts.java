package io.rollcall.grpc.internal;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;

/**
 * A cache of the DNS addresses of a service's hosts. If a lookup fails, the previous addresses stay in use.
 *
 * <p><em>Concurrency:</em> the channel's synchronization context guards the fields. A lookup can block for up to a
 * minute, so a bounded number of lookups run concurrently on the executor.
 */
class KnownHosts {
    private static final int MAX_LOOKUPS = 64;
    /** Matches IPv4 and IPv6 literals, which Java resolves without DNS. */
    private static final Pattern LITERAL =
            Pattern.compile("((25[0-5]|2[0-4]\\d|1\\d\\d|\\d?\\d)(\\.(?!$)|$)){4}|[0-9A-Fa-f]*:.*");

    private final Executor context;
    private final Executor lookups;
    private final Runnable found;
    /** The addresses by host name. The list is empty for a host that has never been resolved. */
    private final Map<String, List<InetAddress>> known = new HashMap<>();

    private final Set<String> running = new HashSet<>();
    private final Queue<String> waiting = new ArrayDeque<>();

    /**
     * Creates an empty cache.
     *
     * @param found runs in the synchronization context after each lookup
     */
    KnownHosts(Executor context, Executor lookups, Runnable found) {
        this.context = context;
        this.lookups = lookups;
        this.found = found;
    }

    /**
     * Returns the addresses of {@code host}, or an empty Optional during the first lookup. The list is empty if the
     * host has never been resolved.
     */
    Optional<List<InetAddress>> of(String host) {
        return Optional.ofNullable(known.get(host));
    }

    boolean isComplete() {
        return running.isEmpty();
    }

    private boolean isUnknown(Object host) {
        return List.of().equals(known.get(host));
    }

    /**
     * Resolves the given hosts and evicts all other hosts from the cache. New hosts are resolved first. Hosts whose
     * lookups have always failed are resolved last.
     */
    void lookUp(Set<String> hosts) {
        known.keySet().retainAll(hosts);
        waiting.clear();
        Comparator<Object> newFirst = Comparator.comparing(known::containsKey);
        hosts.stream().sorted(newFirst.thenComparing(this::isUnknown)).forEach(host -> {
            if (LITERAL.matcher(host).matches()) {
                known.computeIfAbsent(host, this::ask);
            } else if (!running.contains(host)) {
                waiting.add(host);
            }
        });
        begin();
    }

    /**
     * Starts the queued DNS lookups. If a host has never been resolved successfully, its next lookup is likely to be
     * slow. Such a lookup starts only while fewer than 50% of the maximum number of lookups are running.
     */
    private void begin() {
        while (!waiting.isEmpty() && running.size() < (isUnknown(waiting.element()) ? MAX_LOOKUPS / 2 : MAX_LOOKUPS)) {
            String host = waiting.remove();
            running.add(host);
            lookups.execute(() -> {
                List<InetAddress> found = ask(host);
                context.execute(() -> onLookupResult(host, found));
            });
        }
    }

    private void onLookupResult(String host, List<InetAddress> now) {
        running.remove(host);
        List<InetAddress> before = known.get(host);
        // Compare as sets, because DNS often returns the same addresses in a different order.
        if (before == null || (!now.isEmpty() && !Set.copyOf(now).equals(Set.copyOf(before)))) {
            known.put(host, now);
        }
        begin();
        found.run();
    }

    /** Resolves {@code host} with a blocking lookup. Returns an empty list on failure. */
    List<InetAddress> ask(String host) {
        try {
            return List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException | RuntimeException e) {
            return List.of();
        }
    }
}
