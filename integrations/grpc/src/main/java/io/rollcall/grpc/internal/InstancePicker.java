package io.rollcall.grpc.internal;

import static io.grpc.ConnectivityState.IDLE;
import static io.grpc.ConnectivityState.TRANSIENT_FAILURE;

import io.grpc.LoadBalancer.PickResult;
import io.grpc.LoadBalancer.PickSubchannelArgs;
import io.grpc.LoadBalancer.SubchannelPicker;
import io.grpc.Status;
import io.rollcall.DiscoveredService;
import io.rollcall.model.RollcallException;
import io.rollcall.model.ServiceInstance;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Asks Rollcall for an instance for each attempt of a call. If the chosen one is connected, which is the rule, that
 * takes neither a lock nor garbage. If not, the first such call opens the connection and waits for it, a little; for
 * others Rollcall chooses again, and they wait only while no instance that they may go to is connected.
 *
 * <p>Never blocks, for a channel has a picker only once there is a list, and never throws. Threadsafe.
 */
final class InstancePicker extends SubchannelPicker {
    /** How many instances a pick considers. */
    private static final int MAX_CHOICES = 10;

    private final InstanceBalancer balancer;
    private final DiscoveredService service;
    private final Map<String, Connection> connections;

    /**
     * @param connections by the instance's id; a HashMap that nobody changes, as it is quicker than an immutable one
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
            // Such as NoInstanceException. If it left this method, the channel would be useless for good.
            balancer.publishLater();
            return PickResult.withError(unavailable(e.getMessage(), e));
        }
    }

    /** For a call whose chosen instance is not connected, or has had an attempt of it. */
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

    /** Whether the call now waits for this connection. If not, it may still be of use to others. */
    private static boolean opens(GrpcCall call, Connection connection) {
        boolean isFirst = connection.state() == IDLE && call.opens(connection);
        connection.request();
        return isFirst;
    }

    /** In all instances that the call may go to: some strategies choose the same one each time. */
    private PickResult search(GrpcCall call) {
        PickResult untried = search(call, connection -> !connection.isTriedBy(call));
        PickResult found = untried == null ? search(call, connection -> true) : untried;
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

    /** Whether an instance that is not in the channel's list follows, maybe as soon as its host is looked up. */
    private boolean speaksGrpc(GrpcCall call) {
        return service.instances().stream().noneMatch(InstanceAddress::statesPort)
                || service.choose(call, instance -> !InstanceAddress.statesPort(instance))
                        .isPresent();
    }

    /** Null if none of them is connected, or will be soon. */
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

    /** gRPC writes a cause with its stack into messages, which only helps if it is a mistake in code. */
    static Status unavailable(@Nullable String reason, Throwable cause) {
        Status status = Status.UNAVAILABLE.withDescription(reason);
        return cause instanceof RollcallException ? status : status.withCause(cause);
    }

    private Status noPort() {
        return Status.UNAVAILABLE.withDescription("None of the instances of " + service.name()
                + " that may take the call states a port for gRPC, as others do. Next: have the policy require"
                + " port.grpc.");
    }
}
