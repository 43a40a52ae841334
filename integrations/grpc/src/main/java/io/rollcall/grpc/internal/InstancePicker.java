package io.rollcall.grpc.internal;

import static io.grpc.ConnectivityState.IDLE;
import static io.grpc.ConnectivityState.TRANSIENT_FAILURE;

import io.grpc.LoadBalancer.PickResult;
import io.grpc.LoadBalancer.PickSubchannelArgs;
import io.grpc.LoadBalancer.SubchannelPicker;
import io.grpc.Status;
import io.rollcall.DiscoveredService;
import io.rollcall.model.Metadata;
import io.rollcall.model.RollcallException;
import io.rollcall.model.ServiceInstance;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Picks an instance for each attempt of a call. If the chosen instance is connected, the pick takes no lock and
 * allocates nothing. If the chosen instance is not connected, the first call opens the connection and waits briefly.
 * Meanwhile, other calls choose a different instance. Those calls wait only if no eligible instance is connected.
 *
 * <p>The picker never throws an exception. The picker never blocks, because the instances are already known when the
 * picker is created. Thread-safe.
 */
final class InstancePicker extends SubchannelPicker {
    /** The maximum number of times that the picker asks the load balancing strategy for an instance, per pick. */
    private static final int MAX_CHOICES = 10;

    private final InstanceBalancer balancer;
    private final DiscoveredService service;
    private final Map<String, Connection> connections;

    /**
     * Creates a picker.
     *
     * @param connections the connections by instance ID, which must not change afterwards. The map is a HashMap,
     *     because its lookups are faster than with {@code Map.copyOf}.
     */
    InstancePicker(InstanceBalancer balancer, DiscoveredService service, Map<String, Connection> connections) {
        this.balancer = balancer;
        this.service = service;
        this.connections = connections;
    }

    @Override
    public PickResult pickSubchannel(PickSubchannelArgs args) {
        try {
            GrpcCall call = GrpcCall.of(args.getCallOptions(), args.getHeaders());
            PickResult opened = call.opened();
            if (opened != null) {
                return opened;
            }
            ServiceInstance chosen = service.choose(call);
            Connection connection = connections.get(chosen.id());
            PickResult ready = connection == null || call.hasTried(chosen.id()) ? null : connection.ready();
            return ready == null ? pickOther(call, chosen) : ready;
        } catch (RuntimeException e) {
            // An exception that escapes from a picker would permanently break the channel.
            balancer.publishLater();
            return PickResult.withError(unavailable(e.getMessage(), e));
        }
    }

    /**
     * Picks another instance. Called if the first choice is not connected, or if this call has already tried that
     * instance.
     */
    private PickResult pickOther(GrpcCall call, ServiceInstance first) {
        ServiceInstance chosen = first;
        boolean connectsSoon = false;
        for (int choices = 0; choices < MAX_CHOICES; choices++) {
            Connection connection = call.hasTried(chosen.id()) ? null : connections.get(chosen.id());
            if (connection != null) {
                PickResult ready = connection.ready();
                if (ready != null) {
                    return ready;
                }
                if (opens(call, connection)) {
                    return PickResult.withNoResult();
                }
                connectsSoon |= connection.connectsSoon();
            }
            chosen = service.choose(call);
        }
        return connectsSoon ? await() : search(call);
    }

    /** Starts connecting, and returns whether this call should wait for the connection. */
    private static boolean opens(GrpcCall call, Connection connection) {
        boolean isFirst = connection.state() == IDLE && call.opens(connection);
        connection.request();
        return isFirst;
    }

    /**
     * Searches all eligible instances for a usable connection. Asking the strategy again is not enough, because some
     * strategies always choose the same instance.
     */
    private PickResult search(GrpcCall call) {
        PickResult inLane = searchLane(call);
        PickResult found = inLane == null ? searchUntriedFirst(call, connection -> true) : inLane;
        if (found != null) {
            return found;
        }
        Connection failed = find(call, connection -> true);
        if (failed == null) {
            return speaksGrpc(call) ? await() : PickResult.withError(noPort());
        }
        return find(call, connection -> connection.state() != TRANSIENT_FAILURE) != null
                ? await()
                : PickResult.withError(failed.failure());
    }

    /**
     * Keeps a retry or a hedge in the lane of the previous attempt, so that a shared instance cannot hide a broken
     * preview. Returns null if the call has no lane, or cannot connect to its lane.
     */
    private @Nullable PickResult searchLane(GrpcCall call) {
        String lane = call.lane();
        if (lane == null) {
            return null;
        }
        Set<Connection> members = service.eligibleInstances(call).stream()
                .filter(instance -> lane.equals(instance.metadata(Metadata.LANE)))
                .map(instance -> connections.get(instance.id()))
                .filter(Objects::nonNull)
                .collect(Collectors.toSet());
        return searchUntriedFirst(call, members::contains);
    }

    private @Nullable PickResult searchUntriedFirst(GrpcCall call, Predicate<Connection> among) {
        PickResult untried = search(call, among.and(connection -> !connection.isTriedBy(call)));
        return untried == null ? search(call, among) : untried;
    }

    /**
     * Returns whether any eligible instance serves gRPC. Such an instance may have no connection yet, because its DNS
     * lookup is still running.
     */
    private boolean speaksGrpc(GrpcCall call) {
        return service.instances().stream().noneMatch(InstanceAddress::declaresPort)
                || service.choose(call, instance -> !InstanceAddress.declaresPort(instance))
                        .isPresent();
    }

    /**
     * Picks one of the connections that match {@code among}. Returns null if no matching connection is ready or about
     * to be ready.
     */
    private @Nullable PickResult search(GrpcCall call, Predicate<Connection> among) {
        Connection connected = find(call, among.and(connection -> connection.ready() != null));
        PickResult ready = connected == null ? null : connected.ready();
        if (ready != null) {
            return ready;
        }
        Connection soon = find(call, among.and(Connection::connectsSoon));
        if (soon == null) {
            return null;
        }
        return opens(call, soon) ? PickResult.withNoResult() : await();
    }

    private @Nullable Connection find(GrpcCall call, Predicate<Connection> wanted) {
        return service.choose(call, instance -> {
                    Connection connection = connections.get(instance.id());
                    return connection == null || !wanted.test(connection);
                })
                .map(instance -> connections.get(instance.id()))
                .orElse(null);
    }

    private PickResult await() {
        balancer.publishLater();
        return PickResult.withNoResult();
    }

    /**
     * Returns an UNAVAILABLE status. The cause is attached only if it is not one of Rollcall's own exceptions. gRPC
     * would otherwise add a needless stack trace to its error messages.
     */
    static Status unavailable(@Nullable String reason, Throwable cause) {
        Status status = Status.UNAVAILABLE.withDescription(reason);
        return cause instanceof RollcallException ? status : status.withCause(cause);
    }

    private Status noPort() {
        return Status.UNAVAILABLE.withDescription("No eligible instance of " + service.name()
                + " declares a gRPC port, although other instances do. Next: require the metadata port.grpc in the"
                + " service's policy.");
    }
}
