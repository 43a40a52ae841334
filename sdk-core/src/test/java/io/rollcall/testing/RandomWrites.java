package io.rollcall.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.internal.SdkRuntime;
import io.rollcall.internal.event.Listeners;
import io.rollcall.internal.health.Health;
import io.rollcall.internal.lease.Registrar;
import io.rollcall.internal.lease.RegistrationConfig;
import io.rollcall.internal.registry.guard.GuardedRegistry;
import io.rollcall.internal.registry.guard.ReadRetry;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import io.rollcall.random.Randomness;
import io.rollcall.registration.Registration;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.RegistryScope;
import io.rollcall.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;

/** One run of the {@link RandomWritesContract}: a process with two endpoints and up to three registrations. */
final class RandomWrites implements AutoCloseable {
    private static final int ROUNDS = 10;
    private static final int ROUNDS_WITH_DELAYS = 4;
    /** A real time that is shorter than the TTL, so that an expiry cannot hide a missing removal. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final VirtualScheduler time = new VirtualScheduler();
    private final Queue<Runnable> requests = new ArrayDeque<>();
    private final List<String> trace = new ArrayList<>();
    private final List<FaultyEndpoint> endpoints = new ArrayList<>();
    private final List<Registration> registrations = new ArrayList<>();
    private final Set<String> overriddenIds = new HashSet<>();
    /** The endpoint of the last confirmed write, by instance id. */
    private final Map<String, Integer> lastEndpoints = new HashMap<>();

    private final RandomWritesContract server;
    private final String service;
    private final Randomness random;
    private final Duration heartbeatInterval;
    private final RegistryBackend observer;
    private final Registrar registrar;
    private int nextPort = 8080;

    RandomWrites(RandomWritesContract server, long seed) throws IOException {
        this.server = server;
        this.service = "seed-" + seed;
        this.random = Randomness.seeded(seed);
        this.heartbeatInterval = server.ttl().dividedBy(3).multipliedBy(11).dividedBy(10); // Includes the jitter.
        this.observer = FaultyEndpoint.connect(server.url(0), BackendContext.of(TimeSource.system(), TIMEOUT));
        BackendContext context = BackendContext.of(server.usesHttp() ? time : TimeSource.system(), TIMEOUT)
                .withScope(new RegistryScope());
        for (int i = 0; i < 2; i++) {
            endpoints.add(new FaultyEndpoint(server.url(i), server.usesHttp(), context, this::onWrite));
        }
        Randomness noShuffle = () -> -1L;
        Listeners listeners = new Listeners(List.of());
        this.registrar = new Registrar(
                new GuardedRegistry(
                        endpoints, time, noShuffle, time::advance, new ReadRetry(null, null, noShuffle), listeners),
                new SdkRuntime(time, Randomness.seeded(~seed), time, requests::add, Runnable::run),
                RegistrationConfig.defaults(),
                () -> "127.0.0.1",
                listeners);
    }

    void run() {
        try {
            int size = 1 + random.nextInt(3);
            for (int round = 0; round < ROUNDS; round++) {
                registerUpTo(size);
                runRound();
            }
            registerUpTo(size);
            for (int round = 0; round < ROUNDS_WITH_DELAYS; round++) {
                runRoundWithDelays();
            }
            checkQuietRequests();
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError(service + " failed after these steps:\n" + String.join("\n", trace), e);
        }
    }

    /** Keeps to a few changes of one kind, because further writes would repair an error before it is checked. */
    private void runRound() {
        Registration registration = registrations.get(random.nextInt(registrations.size()));
        boolean changesWeight = random.nextInt(3) == 0;
        for (int steps = 1 + random.nextInt(2); steps > 0; steps--) {
            changeNetwork();
            toggle(registration, changesWeight);
            advance(
                    random.nextInt(10) == 0
                            ? server.ttl().plus(heartbeatInterval)
                            : Duration.ofSeconds(random.nextInt(8)));
        }
        boolean closes = random.nextInt(4) == 0;
        if (closes) {
            closeRegistration(registration);
            advance(Duration.ofSeconds(random.nextInt(20)));
        }
        endFaults();
        if (!closes && random.nextInt(4) > 0) {
            toggle(registration, changesWeight);
        }
        advance(heartbeatInterval.multipliedBy(2));
        checkRunningInstances();
        if (closes) {
            advance(server.ttl().minus(heartbeatInterval).multipliedBy(2));
            checkClosedInstances();
        } else if (random.nextInt(10) == 0) {
            override(registration.instance());
        }
    }

    /**
     * Delays heartbeats, their rewrites, new registrations or a change until the application has made a later change.
     */
    private void runRoundWithDelays() {
        Registration registration = registrations.get(random.nextInt(registrations.size()));
        boolean changesWeight = random.nextInt(3) > 0;
        int index = random.nextInt(2);
        int number = 1 + random.nextInt(2 * server.requestsPerHeartbeat() - 1);
        setDown(1 - index, index == 1 || random.nextInt(3) > 0);
        setDown(index, false);
        trace.add("endpoint " + index + " delays request " + number + " of each call");
        endpoints.get(index).delayRequests(number);
        if (random.nextInt(4) == 0) {
            toggle(registration, changesWeight);
        }
        advance(random.nextInt(2) == 0 ? heartbeatInterval : server.ttl().plus(heartbeatInterval));
        endFaults();
        if (random.nextInt(3) == 0) {
            advance(heartbeatInterval);
        }
        toggle(registration, changesWeight);
        advance(Duration.ofMillis(100));
        deliverDelayedRequests(index);
        // With Nacos, an instance that is not UP sends only one heartbeat per TTL.
        advance(server.ttl().plus(heartbeatInterval));
        checkRunningInstances();
    }

    private void deliverDelayedRequests(int index) {
        List<Runnable> deliveries = endpoints.get(index).takeDelayedRequests();
        trace.add("endpoint " + index + " receives " + deliveries.size() + " delayed requests");
        deliveries.forEach(Runnable::run);
        registrations.stream()
                .map(Registration::instance)
                .filter(instance -> lastEndpoints.getOrDefault(instance.id(), index) != index)
                .forEach(instance -> server.expireFormerEntry(index, instance));
    }

    private void registerUpTo(int size) {
        while (registrations.size() < size) {
            register();
        }
    }

    private void register() {
        int port = nextPort++;
        ServiceInstance instance = ServiceInstance.named(service)
                .id(service + "-" + port)
                .host("127.0.0.1")
                .port(port)
                .weight(100)
                .build();
        trace.add("register " + instance.id());
        registrations.add(registrar.register(registrar.fillDefaults(instance), () -> Health.UNCHECKED));
    }

    private void changeNetwork() {
        for (int i = 0; i < 2; i++) {
            // The preferred endpoint fails more often, because only its faults cause a failover.
            int choice = random.nextInt(i == 0 ? 5 : 8);
            setDown(i, choice < 2);
            if (choice == 2 || choice == 3) {
                int number = 1 + random.nextInt(2 * server.requestsPerHeartbeat());
                trace.add("endpoint " + i + " will lose response " + number);
                endpoints.get(i).loseResponse(number);
            }
        }
    }

    private void setDown(int endpoint, boolean down) {
        trace.add("endpoint " + endpoint + (down ? " is down" : " is up"));
        endpoints.get(endpoint).setDown(down);
    }

    /** Makes a change. Values alternate, because a return to an earlier value is what a backend can overlook. */
    private void toggle(Registration registration, boolean changesWeight) {
        ServiceInstance previous = registration.instance();
        if (changesWeight) {
            registration.update(instance -> instance.weight(100 - previous.weight()));
        } else {
            registration.setStatus(
                    previous.status() == InstanceStatus.UP ? InstanceStatus.DRAINING : InstanceStatus.UP);
        }
        trace.add("set " + describe(registration.instance()));
    }

    private void closeRegistration(Registration registration) {
        trace.add("close " + registration.instance().id());
        registrations.remove(registration);
        overriddenIds.remove(registration.instance().id());
        registration.closeAsync();
    }

    private void override(ServiceInstance instance) {
        if (lastEndpoints.get(instance.id()) == 0 && server.override(instance)) {
            trace.add("override " + instance.id());
            overriddenIds.add(instance.id());
        }
    }

    private void onWrite(FaultyEndpoint endpoint, ServiceInstance instance) {
        int index = endpoints.indexOf(endpoint);
        trace.add("  endpoint " + index + " confirms a request for " + describe(instance));
        lastEndpoints.put(instance.id(), index);
        if (endpoints.get(1 - index).isDown()) {
            server.expireFormerEntry(1 - index, instance);
        }
    }

    private void advance(Duration duration) {
        trace.add("wait " + duration.toSeconds() + " s");
        sendRequests();
        for (long tenths = duration.toMillis() / 100; tenths > 0; tenths--) {
            time.advance(Duration.ofMillis(100));
            sendRequests();
        }
    }

    private void sendRequests() {
        while (!requests.isEmpty()) {
            requests.remove().run();
            List<String> registeredIds =
                    runningIds().stream().filter(lastEndpoints::containsKey).toList();
            awaitList(instances -> assertThat(instances)
                    .as("no running instance is deleted")
                    .map(ServiceInstance::id)
                    .containsAll(registeredIds));
        }
    }

    private void endFaults() {
        // One endpoint may stay down. An override needs endpoint 0, because Consul's maintenance mode does not move.
        int staysDown = random.nextInt(6);
        setDown(0, staysDown == 0 && overriddenIds.isEmpty());
        setDown(1, staysDown == 1);
    }

    private void checkClosedInstances() {
        awaitList(instances -> assertThat(instances)
                .as("closed instances are gone")
                .filteredOn(instance -> instance.status() != InstanceStatus.DOWN) // An expired former entry is DOWN.
                .map(ServiceInstance::id)
                .containsExactlyInAnyOrderElementsOf(runningIds()));
    }

    private void checkRunningInstances() {
        List<String> expected = registrations.stream()
                .map(Registration::instance)
                .map(instance -> overriddenIds.contains(instance.id()) ? server.withOverride(instance) : instance)
                .map(RandomWrites::describe)
                .toList();
        awaitList(instances -> assertThat(instances)
                .as("running instances are current")
                .map(RandomWrites::describe)
                .containsAll(expected));
    }

    private void checkQuietRequests() {
        setDown(0, false);
        setDown(1, false);
        advance(server.ttl().plus(heartbeatInterval));
        checkRunningInstances();
        endpoints.forEach(FaultyEndpoint::resetCounts);

        advance(server.ttl());

        FaultyEndpoint preferred = endpoints.get(0);
        assertThat(preferred.registrations).as("rewrites").isZero();
        assertThat(preferred.heartbeats).as("heartbeats in one TTL").isLessThanOrEqualTo(4 * registrations.size());
        assertThat(preferred.requests)
                .as("requests")
                .hasValueLessThanOrEqualTo(preferred.heartbeats * server.requestsPerHeartbeat() + preferred.checks);
        assertThat(endpoints.get(1).requests)
                .as("requests to the other endpoint")
                .hasValue(0);
    }

    /** Waits for a registry that shows writes late. Virtual time stands still, so the SDK cannot correct anything. */
    private void awaitList(Consumer<List<ServiceInstance>> assertion) {
        await().pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollDelay(Duration.ZERO)
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertion.accept(
                        observer.fetch(service, null).orElseThrow().instances()));
    }

    private List<String> runningIds() {
        return registrations.stream()
                .map(registration -> registration.instance().id())
                .toList();
    }

    private static String describe(ServiceInstance instance) {
        return instance.id() + " " + instance.status() + "/" + instance.weight();
    }

    @Override
    public void close() {
        endpoints.forEach(FaultyEndpoint::close);
        observer.close();
    }
}
