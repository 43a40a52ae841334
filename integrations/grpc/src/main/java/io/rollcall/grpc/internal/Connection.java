package io.rollcall.grpc.internal;

import io.grpc.ClientStreamTracer;
import io.grpc.ConnectivityState;
import io.grpc.ConnectivityStateInfo;
import io.grpc.Deadline;
import io.grpc.EquivalentAddressGroup;
import io.grpc.LoadBalancer.CreateSubchannelArgs;
import io.grpc.LoadBalancer.Helper;
import io.grpc.LoadBalancer.PickResult;
import io.grpc.LoadBalancer.Subchannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.rollcall.DiscoveredService;
import io.rollcall.loadbalancer.Selection;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A channel's connection to one instance. It is made when a call needs it, and after a failure by a new subchannel:
 * gRPC would wait for up to two minutes before it tries the old one again, while Rollcall learns within seconds that
 * the instance is back.
 *
 * <p><em>Concurrency:</em> changes in the channel's synchronization context; any thread reads the volatile fields.
 */
final class Connection extends ClientStreamTracer.Factory {
    /** If no instance can be reached, calls would otherwise try all of them again and again. */
    private static final long PAUSE_MILLIS = 1_000;
    /**
     * A new instance may be chosen seldom at first, so that the call that opens its connection should have it. Then
     * others may be chosen for the call, but for a second none of its route's fallbacks.
     */
    private static final long PATIENCE_MILLIS = 100;
    /** How long silence means nothing if no call has run into its deadline. */
    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(1);
    /**
     * How long one late call is no reason for another new connection: a server that is only slow is as silent as a dead
     * connection. Two in a row are one, unless nothing has ever arrived on the new one.
     */
    private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final Deadline.Ticker TIME = Deadline.getSystemTicker();

    final InstanceBalancer balancer;
    private final Helper helper;
    private final DiscoveredService service;
    private final ServiceInstance instance;
    private final EquivalentAddressGroup address;
    private @Nullable Subchannel subchannel;
    private boolean hasFailed;
    private long renewedNanos = TIME.nanoTime() - KEPT_NANOS;
    private long doubtedNanos;
    private volatile ConnectivityState state = ConnectivityState.IDLE;
    private volatile Status failure = Status.UNAVAILABLE;
    private volatile @Nullable PickResult ready;
    private volatile boolean late;
    /** When the first call was sent since something arrived, or when silence was noticed after that; or 0. */
    private volatile long silentNanos;

    Connection(
            InstanceBalancer balancer,
            Helper helper,
            DiscoveredService service,
            ServiceInstance instance,
            EquivalentAddressGroup address) {
        this.balancer = balancer;
        this.helper = helper;
        this.service = service;
        this.instance = instance;
        this.address = address;
        // Otherwise calls would wait for hosts that DNS does not know, one after the other. There may be a thousand.
        if (address.getAddresses().get(0) instanceof InetSocketAddress host && host.isUnresolved()) {
            report(new UnknownHostException(host.getHostString()));
        }
    }

    /** What a pick returns, or null while there is no connection. */
    @Nullable
    PickResult ready() {
        return ready;
    }

    /** TRANSIENT_FAILURE for a second after a failure, then IDLE. */
    ConnectivityState state() {
        return state;
    }

    /** Whether a call should wait for it, and not go elsewhere. */
    boolean connectsSoon() {
        return state == ConnectivityState.IDLE || (state == ConnectivityState.CONNECTING && !late);
    }

    boolean isTriedBy(GrpcCall call) {
        return call.hasTried(instance.id());
    }

    /** Why there is no connection. */
    Status failure() {
        return failure;
    }

    boolean leadsTo(DiscoveredService other, EquivalentAddressGroup group) {
        return service == other
                && address.getAddresses().equals(group.getAddresses())
                && Objects.equals(tlsName(address), tlsName(group));
    }

    private static @Nullable String tlsName(EquivalentAddressGroup group) {
        return group.getAttributes().get(EquivalentAddressGroup.ATTR_AUTHORITY_OVERRIDE);
    }

    /** Connects soon, unless it has just failed. */
    void request() {
        if (state == ConnectivityState.IDLE) {
            helper.getSynchronizationContext().execute(this::connect);
        }
    }

    private void connect() {
        if (state != ConnectivityState.IDLE) {
            return;
        }
        Subchannel current = subchannel;
        if (current == null) {
            Subchannel created = helper.createSubchannel(
                    CreateSubchannelArgs.newBuilder().setAddresses(address).build());
            created.start(now -> changed(created, now));
            subchannel = created;
            hasFailed = false;
            current = created;
        }
        late = false;
        state = ConnectivityState.CONNECTING;
        current.requestConnection();
        schedule(balancer::publish, PATIENCE_MILLIS);
        schedule(this::late, PAUSE_MILLIS);
    }

    private void schedule(Runnable step, long millis) {
        helper.getSynchronizationContext()
                .schedule(step, millis, TimeUnit.MILLISECONDS, helper.getScheduledExecutorService());
    }

    /** Calls that wait for this connection may go elsewhere. A process that stands still accepts one, and is silent. */
    private void late() {
        if (state == ConnectivityState.CONNECTING) {
            late = true;
            balancer.publish();
        }
    }

    private void changed(Subchannel from, ConnectivityStateInfo now) {
        if (from != subchannel) {
            return;
        }
        state = now.getState();
        if (state == ConnectivityState.IDLE || state == ConnectivityState.TRANSIENT_FAILURE) {
            helper.refreshNameResolution(); // The host may have another address by now.
        }
        ready = state == ConnectivityState.READY ? PickResult.withSubchannel(from, this) : null;
        if (state == ConnectivityState.READY) {
            hasFailed = false;
        } else if (state == ConnectivityState.TRANSIENT_FAILURE) {
            failure = now.getStatus();
            late = true;
            if (hasFailed || failure.getCause() != null) {
                fail();
            }
            hasFailed = true; // Else it is probably connected, to a server that will say when it serves again.
        }
        balancer.publish();
    }

    private void fail() {
        disconnect();
        report(failure.getCause());
        schedule(this::rested, PAUSE_MILLIS);
    }

    private void rested() {
        if (state == ConnectivityState.TRANSIENT_FAILURE) {
            state = ConnectivityState.IDLE;
            balancer.publish();
        }
    }

    /**
     * Otherwise Rollcall, which does not see connections, would go on choosing the instance. Without a cause, there was
     * a connection, but the server ended it or says that it is not serving.
     */
    private void report(@Nullable Throwable cause) {
        if (cause == null) {
            return;
        }
        boolean refused = cause instanceof ConnectException
                && String.valueOf(cause.getMessage()).contains("refused");
        service.select(RequestContext.empty(), instance)
                .ifPresent(selection -> selection.complete(refused ? Outcome.CONNECTION_REFUSED : Outcome.UNREACHABLE));
    }

    /** A call is sent; returns since when calls get no answer. Any thread may call this. */
    long sent() {
        long since = silentNanos;
        if (since == 0) {
            since = TIME.nanoTime();
            silentNanos = since;
        }
        return since;
    }

    /** Something arrives. Any thread may call this. */
    void heard() {
        silentNanos = 0;
    }

    /**
     * A call ended on this side, without an answer. If nothing has arrived since it was sent, somebody may have
     * forgotten the connection without closing it: then new calls go over another one, and those that run go on. Any
     * thread may call this.
     *
     * @param since what {@link #sent} returned
     * @param late whether the call ran into its deadline, so that silence counts at once
     */
    void unanswered(long since, boolean late) {
        helper.getSynchronizationContext().execute(() -> {
            long now = TIME.nanoTime();
            boolean isLong = late || now - since >= SILENCE_NANOS;
            if (!isLong || since != silentNanos || state != ConnectivityState.READY) {
                return;
            }
            if (since == doubtedNanos || now - renewedNanos >= KEPT_NANOS) {
                renewedNanos = now;
                silentNanos = now;
                close();
                state = ConnectivityState.IDLE;
                helper.refreshNameResolution();
                balancer.publish();
            } else if (since != renewedNanos) {
                doubtedNanos = now;
                silentNanos = now;
            }
        });
    }

    /** Counts an attempt from here on: not every pick becomes a stream. */
    @Override
    public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
        GrpcCall call = GrpcCall.of(info.getCallOptions(), headers);
        Selection selection = service.select(call, instance).orElse(null);
        call.begin(instance);
        return selection == null
                ? new ClientStreamTracer() {}
                : new CallTracer(call, selection, info.getCallOptions().getDeadline(), this);
    }

    /** Takes no new streams; those that run go on. */
    void close() {
        state = ConnectivityState.SHUTDOWN;
        ready = null;
        disconnect();
    }

    private void disconnect() {
        if (subchannel != null) {
            subchannel.shutdown();
            subchannel = null;
        }
    }
}
