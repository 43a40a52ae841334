package io.rollcall.grpc.internal;

import io.grpc.Attributes;
import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.grpc.SynchronizationContext.ScheduledHandle;
import io.rollcall.DiscoveredService;
import io.rollcall.Rollcall;
import io.rollcall.event.Subscription;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Tells a channel the instances of a service, first and after each change. It sends no service config, which would
 * replace the user's own. If no instance states a port for gRPC, but the service {@code grpc-NAME} has instances, as a
 * starter for Consul registers them, it tells those.
 *
 * <p>A list waits a moment for the names of its hosts, and then goes without those that are not looked up yet.
 *
 * <p><em>Concurrency:</em> the channel's synchronization context guards the fields.
 */
final class ServiceResolver extends NameResolver {
    /** The service whose instances a channel received. */
    static final Attributes.Key<DiscoveredService> SERVICE = Attributes.Key.create("rollcall-service");

    private static final String SECOND_SERVICE = "grpc-";
    private static final long PATIENCE_MILLIS = 100;

    private final Rollcall rollcall;
    private final DiscoveredService service;
    private final Args args;
    private final KnownHosts hosts;
    private final List<Subscription> subscriptions = new ArrayList<>();
    private @Nullable Listener2 listener;
    private @Nullable DiscoveredService second;
    private List<ServiceInstance> ofSecond = List.of();
    private DiscoveredService source;
    private List<ServiceInstance> instances = List.of();
    private @Nullable ScheduledHandle later;
    private boolean refreshes;

    ServiceResolver(Rollcall rollcall, String name, Args args) {
        this.rollcall = rollcall;
        this.service = rollcall.service(name);
        this.source = service;
        this.args = args;
        Executor lookups = Objects.requireNonNullElse(args.getOffloadExecutor(), Runnable::run);
        this.hosts = new KnownHosts(this::inContext, lookups, this::tellSoon);
    }

    /** The host that servers see, and the name that certificates are expected to have. */
    @Override
    public String getServiceAuthority() {
        return service.name().replaceAll("[@:]", "-");
    }

    @Override
    public void start(Listener2 channel) {
        listener = channel;
        inContext(() -> subscriptions.add(service.onChange(change -> inContext(this::update))));
        refresh();
    }

    /** A host may have another address after a connection has ended. Once for all that end at the same time. */
    @Override
    public void refresh() {
        if (!refreshes) {
            refreshes = true;
            service.ready()
                    .whenComplete((list, failure) -> inContext(failure == null ? this::update : () -> fail(failure)));
        }
    }

    private void update() {
        refreshes = false;
        List<ServiceInstance> all = service.instances();
        List<ServiceInstance> stating =
                all.stream().filter(InstanceAddress::statesPort).toList();
        if (!stating.isEmpty()) {
            lookUp(service, stating); // The others do not speak gRPC.
        } else if (second == null) {
            followSecond();
        } else if (ofSecond.isEmpty()) {
            lookUp(service, all);
        } else {
            lookUp(second, ofSecond);
        }
    }

    private void followSecond() {
        DiscoveredService other = rollcall.service(SECOND_SERVICE + service.name());
        second = other;
        Runnable changed = () -> {
            ofSecond = other.instances();
            update();
        };
        subscriptions.add(other.onChange(change -> inContext(changed)));
        other.ready().whenComplete((list, failure) -> inContext(failure == null ? changed : this::update));
    }

    private void lookUp(DiscoveredService from, List<ServiceInstance> all) {
        source = from;
        instances = all.stream().filter(ServiceResolver::takesCalls).toList();
        hosts.lookUp(instances.stream().map(ServiceInstance::host).collect(Collectors.toSet()));
        tellSoon();
    }

    private void tellSoon() {
        if (hosts.isComplete()) {
            tell();
        } else if (later == null || !later.isPending()) {
            later = args.getSynchronizationContext()
                    .schedule(
                            () -> inContext(this::tell),
                            PATIENCE_MILLIS,
                            TimeUnit.MILLISECONDS,
                            args.getScheduledExecutorService());
        }
    }

    private void tell() {
        List<EquivalentAddressGroup> addresses = instances.stream()
                .flatMap(instance ->
                        hosts.of(instance.host()).map(known -> InstanceAddress.of(instance, known)).stream())
                .toList();
        if (!addresses.isEmpty() || instances.isEmpty()) {
            tell(StatusOr.fromValue(addresses));
        }
    }

    /** Rollcall chooses no others, but gRPC's own policies would. */
    private static boolean takesCalls(ServiceInstance instance) {
        InstanceStatus status = instance.status();
        return instance.weight() > 0 && (status == InstanceStatus.UP || status == InstanceStatus.DRAINING);
    }

    private void fail(Throwable failure) {
        refreshes = false;
        Status status = InstancePicker.unavailable(
                "The instances of " + service.name() + " are not known: " + failure.getMessage(), failure);
        tell(StatusOr.fromStatus(status));
    }

    private void tell(StatusOr<List<EquivalentAddressGroup>> addresses) {
        if (listener != null) {
            listener.onResult2(ResolutionResult.newBuilder()
                    .setAddressesOrError(addresses)
                    .setAttributes(Attributes.newBuilder().set(SERVICE, source).build())
                    .build());
        }
    }

    /** Runs it unless this is shut down. An exception that left it would end the channel for good. */
    private void inContext(Runnable step) {
        args.getSynchronizationContext().execute(() -> {
            if (listener != null) {
                try {
                    step.run();
                } catch (RuntimeException e) {
                    fail(e);
                }
            }
        });
    }

    @Override
    public void shutdown() {
        listener = null;
        subscriptions.forEach(Subscription::close);
        subscriptions.clear();
    }
}
