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
 * The addresses of a service's hosts, by their names. An address holds until DNS gives another: a look-up that fails
 * changes nothing.
 *
 * <p><em>Concurrency:</em> the channel's synchronization context guards the fields. Look-ups block, each for up to a
 * minute, so the executor runs several at a time, and no thread for each of a thousand names.
 */
class KnownHosts {
    private static final int LOOKUPS = 64;
    /** What Java never asks DNS for: four bytes, or anything with a colon that begins like IPv6. */
    private static final Pattern LITERAL =
            Pattern.compile("((25[0-5]|2[0-4]\\d|1\\d\\d|\\d?\\d)(\\.(?!$)|$)){4}|[0-9A-Fa-f]*:.*");

    private final Executor context;
    private final Executor lookups;
    private final Runnable found;
    /** An empty list for a name that DNS does not know. */
    private final Map<String, List<InetAddress>> known = new HashMap<>();

    private final Set<String> running = new HashSet<>();
    private final Queue<String> waiting = new ArrayDeque<>();

    /** @param found runs in the context after each look-up */
    KnownHosts(Executor context, Executor lookups, Runnable found) {
        this.context = context;
        this.lookups = lookups;
        this.found = found;
    }

    /** Nothing while the first look-up runs; an empty list if DNS has never known the host. */
    Optional<List<InetAddress>> of(String host) {
        return Optional.ofNullable(known.get(host));
    }

    boolean isComplete() {
        return running.isEmpty();
    }

    private boolean isUnknown(Object host) {
        return List.of().equals(known.get(host));
    }

    /** Looks up these hosts, new ones first and unknown ones last, and forgets others. */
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

    /** Names that had no address the last time leave room for others, since DNS may be slow to say so again. */
    private void begin() {
        while (!waiting.isEmpty() && running.size() < (isUnknown(waiting.element()) ? LOOKUPS / 2 : LOOKUPS)) {
            String host = waiting.remove();
            running.add(host);
            lookups.execute(() -> {
                List<InetAddress> found = ask(host);
                context.execute(() -> found(host, found));
            });
        }
    }

    private void found(String host, List<InetAddress> now) {
        running.remove(host);
        List<InetAddress> before = known.get(host);
        // DNS often gives the same addresses in another order.
        if (before == null || (!now.isEmpty() && !Set.copyOf(now).equals(Set.copyOf(before)))) {
            known.put(host, now);
        }
        begin();
        found.run();
    }

    /** Blocks. */
    List<InetAddress> ask(String host) {
        try {
            return List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException | RuntimeException e) {
            return List.of();
        }
    }
}
