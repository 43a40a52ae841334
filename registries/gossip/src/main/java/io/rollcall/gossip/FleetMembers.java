package io.rollcall.gossip;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.RegistryException.Kind;
import io.rollcall.time.TimeSource;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/**
 * Joins a gossip cluster without announcing an instance, in order to list the members. This class is thread-safe. It is
 * public for the command line, and is not API.
 */
public final class FleetMembers implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final LocalMember localMember;

    private FleetMembers(LocalMember localMember) {
        this.localMember = localMember;
    }

    /**
     * A member of the cluster.
     *
     * @param status {@code alive}, {@code suspect}, {@code dead} or {@code left}
     * @param seconds the time since the member's status changed, or since the member was first seen
     * @param services the services that the member announces
     */
    public record Row(String name, String address, String status, long seconds, List<String> services) {}

    /**
     * Joins a gossip cluster in the background.
     *
     * @throws IllegalArgumentException if the URL is not a valid gossip URL
     * @throws IOException if this process cannot bind an address for gossip
     */
    public static FleetMembers join(URI registry) throws IOException {
        return new FleetMembers(
                LocalMember.start(GossipUrl.of(registry), BackendContext.of(TimeSource.system(), TIMEOUT)));
    }

    /** Returns the known members, including this process, sorted by name. */
    public List<Row> rows() {
        return localMember
                .call(() -> localMember.members().stream()
                        .map(this::row)
                        .sorted(Comparator.comparing(Row::name))
                        .toList())
                .join();
    }

    private Row row(Member member) {
        return new Row(
                member.name(),
                member.address().toString().replaceFirst(".*/", ""), // IPv6 addresses keep their brackets.
                member.status().name().toLowerCase(Locale.ROOT),
                localMember.age(member).toSeconds(),
                localMember.directory().services(member.name()));
    }

    @Override
    public void close() {
        localMember.leave(new RegistryException(Kind.UNAVAILABLE, "closed")).join();
    }
}
