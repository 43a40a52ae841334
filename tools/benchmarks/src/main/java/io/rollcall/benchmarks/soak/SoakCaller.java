package io.rollcall.benchmarks.soak;

import io.rollcall.Rollcall;
import io.rollcall.event.CallAttemptEvent;
import io.rollcall.event.RollcallListener;
import io.rollcall.event.ServiceChangedEvent;
import io.rollcall.http.ServiceCallException;
import io.rollcall.loadbalancer.strategy.Strategy;
import io.rollcall.mock.net.TcpProxy;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import io.rollcall.random.Randomness;
import io.rollcall.registry.RegistryException;
import io.rollcall.time.TimeSource;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;

/**
 * Calls random services and checks each call. After the caller has learned that an instance was removed, no call may go
 * to that instance. A call must not fail while the caller knows a healthy instance.
 *
 * <p><b>Concurrency.</b> Calls run one at a time on the scheduler's threads. Events arrive on the SDK's threads.
 */
final class SoakCaller implements RollcallListener, AutoCloseable {
    private final String name;
    private final SoakFleet fleet;
    private final Violations violations;
    private final TimeSource time;
    private final Randomness random;
    private final TcpProxy link;
    private final Rollcall rollcall;
    private final OkHttpClient client;
    private final Map<String, Long> removalTimes = new ConcurrentHashMap<>();
    /** The instances that were known when the current call started. */
    private volatile List<ServiceInstance> instancesAtCallStart = List.of();
    /** The attempts of the current call. */
    private final Queue<String> attempts = new ConcurrentLinkedQueue<>();

    private final SoakCounts counts;

    /**
     * Creates a caller.
     *
     * @param http2 whether to use HTTP/2 instead of HTTP/1.1
     * @param strategy the load-balancing strategy
     */
    SoakCaller(
            String name,
            boolean http2,
            URI registry,
            long seed,
            SoakFleet fleet,
            Strategy strategy,
            Violations violations,
            SoakCounts counts,
            TimeSource time) {
        this.name = name;
        this.fleet = fleet;
        this.violations = violations;
        this.counts = counts;
        this.time = time;
        this.random = Randomness.seeded(seed);
        this.link = TcpProxy.to(registry);
        this.rollcall = Rollcall.builder()
                .registry(link.uri().toString())
                .registryTimeout(SoakConfig.REQUEST_TIMEOUT)
                .discoveryTtl(SoakConfig.DISCOVERY_TTL)
                .retainLostInstances(SoakConfig.LOST_INSTANCE_RETENTION)
                .defaultPolicy(policy -> policy.strategy(strategy)
                        .retry(retry -> retry.attempts(SoakConfig.ATTEMPTS))
                        .attemptTimeout(SoakConfig.ATTEMPT_TIMEOUT))
                .listener(this)
                .build();
        this.client = http2
                ? rollcall.httpClient(new OkHttpClient.Builder()
                        .protocols(List.of(Protocol.H2_PRIOR_KNOWLEDGE))
                        .build())
                : rollcall.httpClient();
    }

    /** Waits until this caller has discovered all instances of all services. */
    void awaitAllInstances() {
        SoakConfig.SERVICES.forEach(
                service -> rollcall.service(service).awaitInstances(SoakConfig.HOSTS, Duration.ofSeconds(20)));
    }

    /**
     * Starts to make calls. At a fixed rate, the callers would catch up after each fault, and take the CPU time that
     * the registry needs to recover.
     */
    ScheduledFuture<?> start(ScheduledExecutorService scheduler) {
        long delay = SoakConfig.CALL_DELAY.toNanos();
        return scheduler.scheduleWithFixedDelay(this::call, random.nextInt((int) delay), delay, TimeUnit.NANOSECONDS);
    }

    private void call() {
        String service = SoakConfig.SERVICES.get(random.nextInt(SoakConfig.SERVICES.size()));
        Request request =
                new Request.Builder().url("http://" + service + "/" + name).build();
        List<ServiceInstance> knownInstances = rollcall.service(service).instances();
        instancesAtCallStart = knownInstances;
        attempts.clear();
        if (random.nextInt(SoakConfig.BROKEN_BODY_ONE_IN) == 0) {
            callWithBrokenBody(request);
            return;
        }
        if (random.nextInt(SoakConfig.ORDER_ONE_IN) == 0) {
            sendOrder(service, knownInstances, request);
            return;
        }
        counts.calls.increment();
        try (Response response = client.newCall(request).execute()) {
            if (response.isSuccessful()) {
                readBody(service, knownInstances, response);
            } else {
                onCallFailed(service, knownInstances, "status " + response.code());
            }
        } catch (IOException | RuntimeException e) {
            onCallFailed(service, knownInstances, e.toString());
        }
    }

    /**
     * Checks that an exception from the request body reaches the caller unchanged, and does not count against an
     * instance.
     */
    private void callWithBrokenBody(Request request) {
        counts.brokenBodies.increment();
        Request brokenRequest = request.newBuilder().put(new BrokenBody()).build();
        try (Response response = client.newCall(brokenRequest).execute()) {
            violations.add(name + ": a request with a broken body got status " + response.code());
        } catch (IOException | RuntimeException e) {
            if (!(e instanceof BrokenBody.Failure) && hasInstances(request)) {
                violations.add(name + ": a request with a broken body failed with " + e);
            }
        }
    }

    /**
     * Sends a POST, which must not be processed twice. The instance may reject the POST. If the connection breaks, the
     * exception must state that the POST may have been processed.
     */
    private void sendOrder(String service, List<ServiceInstance> knownInstances, Request request) {
        counts.orders.increment();
        String orderId = name + " " + counts.orders;
        Request order = request.newBuilder()
                .header(Orders.HEADER, orderId)
                .post(RequestBody.create("order", null))
                .build();
        try (Response response = client.newCall(order).execute()) {
            if (response.code() != SoakConfig.UNAVAILABLE && !response.isSuccessful()) {
                onCallFailed(service, knownInstances, "an order got status " + response.code());
            }
        } catch (IOException | RuntimeException e) {
            boolean inDoubt = ServiceCallException.find(e).filter(ServiceCallException::mayHaveBeenProcessed).stream()
                    .flatMap(failure -> failure.attempts().stream())
                    .map(ServiceCallException.Attempt::instance)
                    .anyMatch(instance -> fleet.wasCut(orderId, instance.authority()) || hasLeftUnnoticed(instance));
            if (inDoubt) {
                counts.ordersInDoubt.increment();
            } else {
                onCallFailed(service, knownInstances, "an order: " + e);
            }
        }
    }

    /** During a registry outage, a host cannot tell its callers that it leaves, so it may stop during a request. */
    private boolean hasLeftUnnoticed(ServiceInstance instance) {
        return fleet.liveHosts().stream().noneMatch(host -> host.authority().equals(instance.authority()))
                && rollcall.service(instance.service()).instances().stream()
                        .anyMatch(candidate -> candidate.status() == InstanceStatus.UP
                                && keyOf(candidate).equals(keyOf(instance)));
    }

    /**
     * Looks up a service that has an instance. The lookup may fail, but must not return an empty list.
     *
     * @param isListed whether the registry still lists the instance
     */
    void checkFirstLookup(String service, BooleanSupplier isListed) {
        try {
            if (rollcall.service(service).instances().isEmpty() && isListed.getAsBoolean()) {
                violations.add(name + ": " + service + " has an instance, but the first lookup returned an empty list");
            }
        } catch (RegistryException e) {
            // The registry may be unreachable.
        }
    }

    private boolean hasInstances(Request request) {
        return rollcall.service(request.url().host()).instances().stream().anyMatch(fleet::isHealthy);
    }

    /**
     * Reads the response body. If the instance crashes during the body, the call fails but no invariant is violated.
     */
    private void readBody(String service, List<ServiceInstance> knownInstances, Response response) {
        try {
            response.body().bytes();
        } catch (IOException e) {
            ServiceInstance instance = response.request().tag(ServiceInstance.class);
            if (instance != null && !fleet.isHealthy(instance)) {
                counts.failed.increment();
                counts.cutShort.increment();
            } else {
                onCallFailed(service, knownInstances, e.toString());
            }
        }
    }

    /**
     * Checks whether a failed call violates an invariant.
     *
     * @param knownInstances the instances that the caller knew when the call started. Instances that were removed
     *     during the call are ignored.
     */
    private void onCallFailed(String service, List<ServiceInstance> knownInstances, String reason) {
        counts.failed.increment();
        List<ServiceInstance> currentInstances = rollcall.service(service).instances();
        long healthyCount = knownInstances.stream()
                .filter(currentInstances::contains)
                .filter(fleet::isHealthy)
                .count();
        if (healthyCount > 0) {
            violations.add(name + ": a call to " + service + " failed, although " + healthyCount + " of the "
                    + knownInstances.size() + " known instances are healthy: " + reason + " after " + attempts);
        }
    }

    @Override
    public void onServiceChanged(ServiceChangedEvent change) {
        change.removed().forEach(instance -> removalTimes.put(keyOf(instance), time.nanoTime()));
        change.added().forEach(instance -> removalTimes.remove(keyOf(instance)));
        change.changed().forEach(instance -> removalTimes.remove(keyOf(instance)));
    }

    @Override
    public void onCallAttempt(CallAttemptEvent attempt) {
        attempts.add(attempt.instance().id() + " " + attempt.outcome());
        Long removalNanos = removalTimes.get(keyOf(attempt.instance()));
        long startNanos = time.nanoTime() - attempt.duration().toNanos();
        if (removalNanos != null
                && startNanos - removalNanos > SoakConfig.PROPAGATION_TIMEOUT.toNanos()
                && !isListed(attempt.instance())) {
            violations.add(name + ": a call went to " + attempt.instance().id() + " at "
                    + attempt.instance().authority() + " " + TimeUnit.NANOSECONDS.toMillis(startNanos - removalNanos)
                    + " ms after it was known to be removed");
        }
    }

    /**
     * Returns whether the instance is currently listed. A call may reach a re-registered instance before the change
     * event arrives.
     */
    private boolean isListed(ServiceInstance instance) {
        return Stream.of(
                        instancesAtCallStart,
                        rollcall.service(instance.service()).instances())
                .flatMap(List::stream)
                .anyMatch(candidate -> keyOf(candidate).equals(keyOf(instance)));
    }

    private static String keyOf(ServiceInstance instance) {
        return instance.id() + " " + instance.authority();
    }

    /** Returns the instances of {@code service} that this caller knows, with their addresses. */
    TreeSet<String> discoveredInstances(String service) {
        return SoakFleet.describeInstances(rollcall.service(service).instances());
    }

    TcpProxy link() {
        return link;
    }

    @Override
    public void close() {
        rollcall.close();
        link.close();
    }
}
