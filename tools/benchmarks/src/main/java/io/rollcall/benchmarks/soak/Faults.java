package io.rollcall.benchmarks.soak;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.mock.net.TcpProxy;
import io.rollcall.mock.request.Operation;
import io.rollcall.random.Randomness;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Generates random faults from a seed. This class is not thread-safe. */
final class Faults {
    private static final Duration RESPONSE_DELAY = Duration.ofMillis(200);
    private static final int OK = 200;

    private final MockRegistry registry;
    private final Site site;
    private final SoakFleet fleet;
    private final List<SoakCaller> callers;
    private final SwappedModule module;
    private final Randomness random;
    private final ExecutorService executor;
    private final List<String> freeHosts = new ArrayList<>();
    private final List<Supplier<Fault>> kinds = List.of(
            this::registryDown,
            this::registryRestarts,
            this::registryEmptied,
            this::proxyResponds,
            () -> linkFault("host cut off:", pickHostLink(), TcpProxy::cut),
            () -> linkFault("host stalled:", pickHostLink(), TcpProxy::stall),
            () -> linkFault("host refused:", pickHostLink(), TcpProxy::refuse),
            () -> linkFault("caller cut off:", pickCallerLink(), TcpProxy::cut),
            () -> linkFault("caller stalled:", pickCallerLink(), TcpProxy::stall),
            () -> linkFault("caller refused:", pickCallerLink(), TcpProxy::refuse),
            () -> stallFault("network stalled", this::links),
            () -> stallFault("fleet stalled", this::hostLinks),
            this::halfOpenConnections,
            this::hostCrashes,
            this::hostLeaves,
            this::hostFails,
            this::hostIsSlow,
            this::hostChanges,
            this::moduleSwapped,
            this::uplinkIsSlow);
    private int changeCount;

    Faults(
            MockRegistry registry,
            Site site,
            SoakFleet fleet,
            List<SoakCaller> callers,
            SwappedModule module,
            Randomness random,
            ExecutorService executor) {
        this.registry = registry;
        this.site = site;
        this.fleet = fleet;
        this.callers = callers;
        this.module = module;
        this.random = random;
        this.executor = executor;
    }

    int kindCount() {
        return kinds.size();
    }

    /**
     * Starts a new round of faults. Within one round, each host is the target of at most one fault that is specific to
     * a host.
     */
    void startRound(List<String> hosts) {
        freeHosts.clear();
        freeHosts.addAll(hosts);
    }

    /** Returns a fault of the given kind. The affected host or caller is chosen at random. */
    Fault draw(int kind) {
        return kinds.get(kind).get();
    }

    private Fault registryDown() {
        return new Fault("registry down", "", registry::stop, this::ensureRegistryRunning);
    }

    private void ensureRegistryRunning() {
        if (!registry.running()) {
            registry.restart();
        }
    }

    private Fault registryRestarts() {
        return new Fault("registry restarts", "", registry::restart, () -> {});
    }

    private Fault registryEmptied() {
        return new Fault("registry restarts empty", "", registry::restartEmpty, () -> {});
    }

    /**
     * Returns a fault in which a proxy responds in place of the registry, as can happen during a deployment.
     * Deregistrations still reach the registry. If the proxy intercepted deregistrations too, the instances would stay
     * listed until their leases expired.
     */
    private Fault proxyResponds() {
        String page = "<!doctype html><title>Welcome</title>";
        return new Fault(
                "proxy responds instead of the registry",
                "",
                () -> {
                    injectResponse(404, page, 1);
                    injectResponse(200, "{\"status\":\"UP\"}", 0.5);
                    injectResponse(200, page, 0.3);
                },
                () -> registry.faults().clear());
    }

    /** Injects a response for a fraction of the requests. The most recently injected response takes precedence. */
    private void injectResponse(int status, String body, double share) {
        registry.faults()
                .on(Operation.REGISTER, Operation.HEARTBEAT, Operation.INSTANCES, Operation.SERVICES, Operation.EVENTS)
                .share(share)
                .respond(status, body)
                .untilCleared();
    }

    private record NamedLink(String name, TcpProxy link) {}

    private NamedLink pickHostLink() {
        String host = takeFreeHost();
        return new NamedLink(host, fleet.host(host).link());
    }

    private NamedLink pickCallerLink() {
        int caller = random.nextInt(callers.size());
        return new NamedLink("caller " + caller, callers.get(caller).link());
    }

    private static Fault linkFault(String kind, NamedLink target, Consumer<TcpProxy> action) {
        return new Fault(kind, target.name, () -> action.accept(target.link), target.link::heal);
    }

    private static Fault stallFault(String kind, Supplier<List<TcpProxy>> links) {
        return new Fault(
                kind,
                "",
                () -> links.get().forEach(TcpProxy::stall),
                () -> links.get().forEach(TcpProxy::heal));
    }

    private List<TcpProxy> hostLinks() {
        return fleet.liveHosts().stream().map(Host::link).toList();
    }

    private List<TcpProxy> links() {
        List<TcpProxy> links = new ArrayList<>(hostLinks());
        callers.forEach(caller -> links.add(caller.link()));
        return links;
    }

    private Fault halfOpenConnections() {
        String host = takeFreeHost();
        return new Fault(
                "host's connections become half-open:", host, () -> fleet.stallConnections(fleet.host(host)), () -> {});
    }

    private Fault hostCrashes() {
        return hostStops("host crashes:", fleet::crash);
    }

    /**
     * Returns a fault in which a host drains and deregisters. A new host with the same name may join before the
     * deregistration completes.
     */
    private Fault hostLeaves() {
        return hostStops("host leaves:", host -> {});
    }

    private Fault hostStops(String kind, Consumer<Host> beforeClose) {
        String host = takeFreeHost();
        return new Fault(
                kind,
                host,
                () -> {
                    Host leavingHost = fleet.removeHost(host);
                    beforeClose.accept(leavingHost);
                    executor.execute(leavingHost::close);
                },
                () -> fleet.addHost(host));
    }

    private Fault hostFails() {
        String host = takeFreeHost();
        return new Fault(
                "host responds with 503:",
                host,
                () -> fleet.host(host).setStatus(SoakConfig.UNAVAILABLE),
                () -> fleet.host(host).setStatus(OK));
    }

    private Fault hostIsSlow() {
        String host = takeFreeHost();
        return new Fault(
                "host is slow:",
                host,
                () -> fleet.host(host).setDelay(RESPONSE_DELAY),
                () -> fleet.host(host).setDelay(Duration.ZERO));
    }

    private Fault hostChanges() {
        String host = takeFreeHost();
        String change = "change " + ++changeCount;
        return new Fault(
                "host changes metadata:", host, () -> fleet.host(host).updateMetadata("change", change), () -> {});
    }

    private Fault moduleSwapped() {
        String replacement = SwappedModule.REPLACEMENTS.get(random.nextInt(SwappedModule.REPLACEMENTS.size()));
        return new Fault(
                "module swapped:",
                replacement.substring(replacement.lastIndexOf('/') + 1),
                () -> module.swap(replacement),
                module::restore);
    }

    /**
     * Returns a fault that slows the relay's uplink. During the fault, a process at the site looks up a service that
     * the relay has not cached.
     */
    private Fault uplinkIsSlow() {
        String service = "new-service-" + ++changeCount;
        RegisteredInstance instance =
                RegistrationRequest.of(service, "127.0.0.1", 1).build().instance();
        return new Fault(
                "relay with a slow uplink:",
                service,
                () -> {
                    site.throttleUplink(executor);
                    registry.hold(service, List.of(instance));
                    String incarnation = registry.incarnation();
                    executor.execute(() -> callers.get(0)
                            .checkFirstLookup(
                                    service, () -> registry.incarnation().equals(incarnation)));
                },
                site::restoreUplink);
    }

    private String takeFreeHost() {
        return freeHosts.remove(random.nextInt(freeHosts.size()));
    }
}
