package io.rollcall.gossip;

import io.rollcall.random.Randomness;
import io.rollcall.registry.internal.view.RecentlyUsed;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Periodically tries to reconnect to dead members, as Serf does. After a network partition, each side considers the
 * other side dead and evicts its members. Without reconnect attempts, the two sides would never merge again. This class
 * is not thread-safe.
 */
final class Reconnector {
    static final Duration PERIOD = Duration.ofSeconds(30);
    private static final Duration RECONNECT_TIMEOUT = Duration.ofHours(24);
    /** The maximum number of dead members that are tracked. The oldest entries are evicted first. */
    private static final int MAX_TRACKED_MEMBERS = 10_000;

    private final Map<InetSocketAddress, Long> deathTimes = new RecentlyUsed<>(MAX_TRACKED_MEMBERS);
    private final Membership members;
    private final Wire wire;
    private final Randomness randomness;
    private final Consumer<InetSocketAddress> join;

    Reconnector(Membership members, Wire wire, Randomness randomness, Consumer<InetSocketAddress> join) {
        this.members = members;
        this.wire = wire;
        this.randomness = randomness;
        this.join = join;
    }

    /** Tracks an evicted member if it failed. Members that left gracefully are ignored. */
    void add(Member member) {
        if (member.status() == Status.DEAD) {
            deathTimes.put(member.address(), member.statusChangeNanos());
        }
    }

    /**
     * Tries to reconnect to one random dead member. Every live member calls this method, so most calls do nothing. The
     * probability of an attempt is {@code dead members / live members}.
     */
    void tryReconnect() {
        long now = wire.nanoTime();
        deathTimes.values().removeIf(deathNanos -> now - deathNanos > RECONNECT_TIMEOUT.toNanos());
        members.all().stream().filter(member -> member.isLive()).forEach(member -> deathTimes.remove(member.address()));
        if (!deathTimes.isEmpty() && randomness.nextDouble() * members.size() < deathTimes.size()) {
            join.accept(List.copyOf(deathTimes.keySet()).get(randomness.nextInt(deathTimes.size())));
        }
    }
}
