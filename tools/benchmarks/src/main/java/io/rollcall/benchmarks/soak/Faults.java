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
    private static final Duration SLOW = Duration.ofMillis(200);
    private static final int OK = 200;

    private final MockRegistry registry;
    private final Site site;
    private final SoakFleet fleet;
    private final List<SoakCaller> callers;
    private final SwappedModule module;
    private final Randomness random;
    private final ExecutorService threads;
    private final List<String> freeHosts = new ArrayList<>();
    private final List<Supplier<Fault>> kinds = List.of(
            this::registryDown,
            this::registryRestarts,
            this::registryEmptied,
            this::proxyAnswers,
            () -> ofLink("host cut off:", hostLink(), TcpProxy::cut),
            () -> ofLink("host stalled:", hostLink(), TcpProxy::stall),
            () -> ofLink("host refused:", hostLink(), TcpProxy::refuse),
            () -> ofLink("caller cut off:", callerLink(), TcpProxy::cut),
            () -> ofLink("caller stalled:", callerLink(), TcpProxy::stall),
            () -> ofLink("caller refused:", callerLink(), TcpProxy::refuse),
            () -> stalled("network stalled", this::links),
            () -> stalled("fleet stalled", this::hostLinks),
            this::callersStranded,
            this::hostCrashes,
            this::hostLeaves,
            this::hostFails,
            this::hostIsSlow,
            this::hostChanges,
            this::moduleSwapped,
            this::lineIsSlow);
    private int changes;

    Faults(
            MockRegistry registry,
            Site site,
            SoakFleet fleet,
            List<SoakCaller> callers,
            SwappedModule module,
            Randomness random,
            ExecutorService threads) {
        this.registry = registry;
        this.site = site;
        this.fleet = fleet;
        this.callers = callers;
        this.module = module;
        this.random = random;
        this.threads = threads;
    }

    int kinds() {
        return kinds.size();
    }

    /**
     * Starts a new round of faults. Within one round, each host is the target of at most one fault that is specific to
     * a host.
     */
    void newRound(List<String> hosts) {
        freeHosts.clear();
        freeHosts.addAll(hosts);
    }

    /** Returns a fault of the given kind. The affected host or caller is chosen at random. */
    Fault draw(int kind) {
        return kinds.get(kind).get();
    }

    private Fault registryDown() {
        return new Fault("registry down", "", registry::stop, this::registryUp);
    }

    private void registryUp() {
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
    private Fault proxyAnswers() {
        String page = "<!doctype html><title>Welcome</title>";
        return new Fault(
                "proxy responds instead of the registry",
                "",
                () -> {
                    answers(404, page, 1);
                    answers(200, "{\"status\":\"UP\"}", 0.5);
                    answers(200, page, 0.3);
                },
                () -> registry.faults().clear());
    }

    /** Injects a response for a fraction of the requests. The most recently injected response takes precedence. */
    private void answers(int status, String body, double share) {
        registry.faults()
                .on(Operation.REGISTER, Operation.HEARTBEAT, Operation.INSTANCES, Operation.SERVICES, Operation.EVENTS)
                .share(share)
                .respond(status, body)
                .untilCleared();
    }

    private record Named(String name, TcpProxy link) {}

    private Named hostLink() {
        String host = someHost();
        return new Named(host, fleet.host(host).link());
    }

    private Named callerLink() {
        int caller = random.nextInt(callers.size());
        return new Named("caller " + caller, callers.get(caller).link());
    }

    private static Fault ofLink(String kind, Named place, Consumer<TcpProxy> order) {
        return new Fault(kind, place.name, () -> order.accept(place.link), place.link::heal);
    }

    private static Fault stalled(String kind, Supplier<List<TcpProxy>> links) {
        return new Fault(
                kind,
                "",
                () -> links.get().forEach(TcpProxy::stall),
                () -> links.get().forEach(TcpProxy::heal));
    }

    private List<TcpProxy> hostLinks() {
        return fleet.living().stream().map(Host::link).toList();
    }

    private List<TcpProxy> links() {
        List<TcpProxy> links = new ArrayList<>(hostLinks());
        callers.forEach(caller -> links.add(caller.link()));
        return links;
    }

    private Fault callersStranded() {
        String host = someHost();
        return new Fault("host's connections become half-open:", host, () -> fleet.strand(fleet.host(host)), () -> {});
    }

    private Fault hostCrashes() {
        return hostEnds("host crashes:", fleet::crash);
    }

    /**
     * Returns a fault in which a host drains and deregisters. A new host with the same name may join before the
     * deregistration completes.
     */
    private Fault hostLeaves() {
        return hostEnds("host leaves:", host -> {});
    }

    private Fault hostEnds(String kind, Consumer<Host> first) {
        String host = someHost();
        return new Fault(
                kind,
                host,
                () -> {
                    Host leaving = fleet.leave(host);
                    first.accept(leaving);
                    threads.execute(leaving::close);
                },
                () -> fleet.join(host));
    }

    private Fault hostFails() {
        String host = someHost();
        return new Fault(
                "host responds with 503:",
                host,
                () -> fleet.host(host).respondsWith(SoakConfig.UNAVAILABLE),
                () -> fleet.host(host).respondsWith(OK));
    }

    private Fault hostIsSlow() {
        String host = someHost();
        return new Fault(
                "host is slow:",
                host,
                () -> fleet.host(host).respondsAfter(SLOW),
                () -> fleet.host(host).respondsAfter(Duration.ZERO));
    }

    private Fault hostChanges() {
        String host = someHost();
        String change = "change " + ++changes;
        return new Fault(
                "host changes metadata:", host, () -> fleet.host(host).changesMetadata("change", change), () -> {});
    }

    private Fault moduleSwapped() {
        String other = SwappedModule.OTHERS.get(random.nextInt(SwappedModule.OTHERS.size()));
        return new Fault(
                "module swapped:",
                other.substring(other.lastIndexOf('/') + 1),
                () -> module.swap(other),
                module::restore);
    }

    /**
     * Returns a fault that slows the relay's uplink. During the fault, a process at the site looks up a service that
     * the relay has not cached.
     */
    private Fault lineIsSlow() {
        String service = "new-service-" + ++changes;
        RegisteredInstance instance =
                RegistrationRequest.of(service, "127.0.0.1", 1).build().instance();
        return new Fault(
                "relay with a slow uplink:",
                service,
                () -> {
                    site.slowsLine(threads);
                    registry.hold(service, List.of(instance));
                    String incarnation = registry.incarnation();
                    threads.execute(() -> callers.get(0)
                            .needs(service, () -> registry.incarnation().equals(incarnation)));
                },
                site::healsLine);
    }

    private String someHost() {
        return freeHosts.remove(random.nextInt(freeHosts.size()));
    }
}
