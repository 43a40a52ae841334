package io.rollcall.grpc.internal;

import static io.grpc.ConnectivityState.CONNECTING;
import static io.grpc.ConnectivityState.IDLE;
import static io.grpc.ConnectivityState.READY;
import static io.grpc.ConnectivityState.TRANSIENT_FAILURE;

import io.grpc.ConnectivityState;
import io.grpc.EquivalentAddressGroup;
import io.grpc.LoadBalancer;
import io.grpc.Status;
import io.grpc.SynchronizationContext;
import io.grpc.SynchronizationContext.ScheduledHandle;
import io.rollcall.DiscoveredService;
import io.rollcall.loadbalancer.Selection;
import io.rollcall.model.Outcome;
import io.rollcall.model.ServiceInstance;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a channel's connections, one for each instance that Rollcall has chosen. What has left the list gets no new
 * call; its streams go on.
 *
 * <p><em>Concurrency:</em> runs in the channel's synchronization context.
 */
final class InstanceBalancer extends LoadBalancer {
    private static final long PAUSE_MILLIS = 1_000;
    /** For each connection, so that few share one: a pick would search it, by branches that no processor predicts. */
    private static final int SLOTS = 8;

    private final Helper channel;
    private final Helper helper;
    private Map<String, Connection> connections = Map.of();
    private @Nullable DiscoveredService service;
    private @Nullable ScheduledHandle later;
    private boolean connectsSoon;
    private boolean publishes;
    private boolean isShutDown;

    /**
     * @param channel receives the pickers
     * @param helper makes the connections; if it checks their health, its pickers would copy each result
     */
    InstanceBalancer(Helper channel, Helper helper) {
        this.channel = channel;
        this.helper = helper;
    }

    /** Rollcall has its reasons for an empty list, and calls for which there is no instance say them. */
    @Override
    public boolean canHandleEmptyAddressListFromNameResolution() {
        return true;
    }

    @Override
    public Status acceptResolvedAddresses(ResolvedAddresses resolved) {
        DiscoveredService from = resolved.getAttributes().get(ServiceResolver.SERVICE);
        if (from == null) {
            Status status = Status.UNAVAILABLE.withDescription("The load balancing policy rollcall does not know "
                    + helper.getAuthority() + " (expected: a channel to rollcall:///NAME).");
            handleNameResolutionError(status);
            return status;
        }
        Map<String, Connection> now =
                new HashMap<>(SLOTS * resolved.getAddresses().size());
        for (EquivalentAddressGroup address : resolved.getAddresses()) {
            ServiceInstance instance = address.getAttributes().get(InstanceAddress.INSTANCE);
            if (instance != null) {
                Connection known = connections.get(instance.id());
                boolean same = known != null && known.leadsTo(from, address);
                now.put(instance.id(), same ? known : new Connection(this, helper, from, instance, address));
            }
        }
        connections.forEach((id, known) -> {
            if (now.get(id) != known) {
                known.close();
            }
        });
        connections = now;
        service = from;
        publish();
        if (connectsSoon) {
            requestConnection();
        }
        return Status.OK;
    }

    /** What was known stays in use. */
    @Override
    public void handleNameResolutionError(Status error) {
        if (service == null) {
            helper.updateBalancingState(TRANSIENT_FAILURE, new FixedResultPicker(PickResult.withError(error)));
        }
    }

    /** Somebody wants the channel to connect before there is a call, maybe before there is a list. */
    @Override
    public void requestConnection() {
        connectsSoon = connections.isEmpty();
        try {
            Connection chosen =
                    service == null ? null : connections.get(service.choose().id());
            if (chosen != null) {
                chosen.request();
            }
        } catch (RuntimeException e) { // Such as NoInstanceException. The next call will say so.
            publishLater();
        }
    }

    /** Has all calls that wait pick anew: once for all changes that are known by then, since there may be many. */
    void publish() {
        if (!publishes) {
            publishes = true;
            helper.getSynchronizationContext().execute(() -> {
                publishes = false;
                if (service != null) {
                    channel.updateBalancingState(
                            state(connections.values()), new InstancePicker(this, service, connections));
                }
            });
        }
    }

    private static ConnectivityState state(Collection<Connection> all) {
        List<ConnectivityState> states = all.stream().map(Connection::state).toList();
        return Stream.of(READY, CONNECTING, IDLE)
                .filter(states::contains)
                .findFirst()
                .orElse(TRANSIENT_FAILURE);
    }

    /**
     * A call broke: by its connection, or because the caller has closed the channel, which is not the instance's fault.
     * Then gRPC may end calls first, and tell this balancer in the step after the present one. Any thread may call
     * this.
     */
    void broken(Selection call) {
        SynchronizationContext context = helper.getSynchronizationContext();
        context.execute(
                () -> context.execute(() -> call.complete(isShutDown ? Outcome.CANCELLED : Outcome.CONNECTION_ERROR)));
    }

    /**
     * Does the same a second later, for calls that wait although there is no instance: no change may follow that would
     * wake them. Any thread may call this.
     */
    void publishLater() {
        helper.getSynchronizationContext().execute(() -> {
            if (later == null || !later.isPending()) {
                later = helper.getSynchronizationContext()
                        .schedule(
                                this::publish,
                                PAUSE_MILLIS,
                                TimeUnit.MILLISECONDS,
                                helper.getScheduledExecutorService());
            }
        });
    }

    @Override
    public void shutdown() {
        isShutDown = true;
        connections.values().forEach(Connection::close);
        connections = Map.of();
        service = null;
        if (later != null) {
            later.cancel();
        }
    }
}
