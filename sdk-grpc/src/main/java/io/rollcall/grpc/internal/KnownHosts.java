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
    private static final int MAX_CONCURRENT_LOOKUPS = 64;
    /** Matches IPv4 and IPv6 literals, which Java resolves without DNS. */
    private static final Pattern IP_LITERAL =
            Pattern.compile("((25[0-5]|2[0-4]\\d|1\\d\\d|\\d?\\d)(\\.(?!$)|$)){4}|[0-9A-Fa-f]*:.*");

    private final Executor syncContext;
    private final Executor lookupExecutor;
    private final Runnable onResult;
    /** The addresses by host name. The list is empty for a host that has never been resolved. */
    private final Map<String, List<InetAddress>> addressesByHost = new HashMap<>();

    private final Set<String> runningLookups = new HashSet<>();
    private final Queue<String> queuedLookups = new ArrayDeque<>();

    /**
     * Creates an empty cache.
     *
     * @param onResult runs in the synchronization context after each lookup
     */
    KnownHosts(Executor syncContext, Executor lookupExecutor, Runnable onResult) {
        this.syncContext = syncContext;
        this.lookupExecutor = lookupExecutor;
        this.onResult = onResult;
    }

    /**
     * Returns the addresses of {@code host}, or an empty Optional during the first lookup. The list is empty if the
     * host has never been resolved.
     */
    Optional<List<InetAddress>> addressesOf(String host) {
        return Optional.ofNullable(addressesByHost.get(host));
    }

    boolean isComplete() {
        return runningLookups.isEmpty();
    }

    private boolean isUnresolvable(Object host) {
        return List.of().equals(addressesByHost.get(host));
    }

    /**
     * Resolves the given hosts and evicts all other hosts from the cache. New hosts are resolved first. Hosts whose
     * lookups have always failed are resolved last.
     */
    void lookUp(Set<String> hosts) {
        addressesByHost.keySet().retainAll(hosts);
        queuedLookups.clear();
        Comparator<Object> newFirst = Comparator.comparing(addressesByHost::containsKey);
        hosts.stream().sorted(newFirst.thenComparing(this::isUnresolvable)).forEach(host -> {
            if (IP_LITERAL.matcher(host).matches()) {
                addressesByHost.computeIfAbsent(host, this::resolveHost);
            } else if (!runningLookups.contains(host)) {
                queuedLookups.add(host);
            }
        });
        startLookups();
    }

    /**
     * Starts the queued DNS lookups. If a host has never been resolved successfully, its next lookup is likely to be
     * slow. Such a lookup starts only while fewer than 50% of the maximum number of lookups are running.
     */
    private void startLookups() {
        while (!queuedLookups.isEmpty()
                && runningLookups.size()
                        < (isUnresolvable(queuedLookups.element())
                                ? MAX_CONCURRENT_LOOKUPS / 2
                                : MAX_CONCURRENT_LOOKUPS)) {
            String host = queuedLookups.remove();
            runningLookups.add(host);
            lookupExecutor.execute(() -> {
                List<InetAddress> addresses = resolveHost(host);
                syncContext.execute(() -> onLookupResult(host, addresses));
            });
        }
    }

    private void onLookupResult(String host, List<InetAddress> addresses) {
        runningLookups.remove(host);
        List<InetAddress> previousAddresses = addressesByHost.get(host);
        // Compare as sets, because DNS often returns the same addresses in a different order.
        if (previousAddresses == null
                || (!addresses.isEmpty() && !Set.copyOf(addresses).equals(Set.copyOf(previousAddresses)))) {
            addressesByHost.put(host, addresses);
        }
        startLookups();
        onResult.run();
    }

    /** Resolves {@code host} with a blocking lookup. Returns an empty list on failure. */
    List<InetAddress> resolveHost(String host) {
        try {
            return List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException | RuntimeException e) {
            return List.of();
        }
    }
}
