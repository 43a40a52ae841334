package io.rollcall.benchmarks.overload;

import io.rollcall.Rollcall;
import io.rollcall.event.InstrumentationListener;
import io.rollcall.loadbalancer.policy.Locality;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.model.ServiceInstance;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import okhttp3.Request;
import okhttp3.Response;

/** A caller that uses Rollcall with default settings, except for the timeout and an optional zone. */
final class RollcallCaller implements Caller {
    private static final String SERVICE = "user-service";
    /** The service name that the callers register with in the zone experiment. */
    private static final String CALLER_SERVICE = "order-service";

    private final MockRegistry registry = MockRegistry.builder()
            .refreshCallers(false)
            .ttl(Duration.ofHours(1))
            .start();
    private final LongAdder localBytes = new LongAdder();
    private final LongAdder totalBytes = new LongAdder();
    private final Map<Integer, String> zones;
    private final Rollcall rollcall;

    RollcallCaller() {
        this("", Map.of());
    }

    /**
     * Creates a caller in {@code zone}.
     *
     * @param zones the zone of each instance, keyed by port. Every zone has a caller.
     */
    RollcallCaller(String zone, Map<Integer, String> zones) {
        this.zones = zones;
        Set.copyOf(zones.values())
                .forEach(callerZone ->
                        registry.register(RegistrationRequest.of(CALLER_SERVICE, callerZone + ".example", 80)
                                .metadata("zone", callerZone)
                                .build()));
        this.rollcall = Rollcall.builder()
                .registry(registry.uri().toString())
                .ownService(CALLER_SERVICE)
                .service(SERVICE, policy -> policy.locality(Locality.auto(zone)).timeout(CALL_TIMEOUT))
                .listener(new InstrumentationListener() {
                    @Override
                    public void onTransferred(ServiceInstance instance, long bytes) {
                        totalBytes.add(bytes);
                        localBytes.add(zone.equals(instance.zone()) ? bytes : 0);
                    }
                })
                .build();
    }

    @Override
    public String name() {
        return "Rollcall";
    }

    @Override
    public void update(List<Integer> ports) {
        for (RegisteredInstance instance : registry.instances(SERVICE)) {
            if (!ports.contains(instance.port())) {
                registry.deregister(SERVICE, instance.id());
            }
        }
        List<Integer> registeredPorts = registry.instances(SERVICE).stream()
                .map(RegisteredInstance::port)
                .toList();
        ports.stream()
                .filter(port -> !registeredPorts.contains(port))
                .forEach(port -> registry.register(RegistrationRequest.of(SERVICE, "127.0.0.1", port)
                        .metadata("zone", zones.getOrDefault(port, "none"))
                        .build()));
        rollcall.service(SERVICE).awaitInstances(ports.size(), Duration.ofSeconds(20));
    }

    @Override
    public int call(String path) throws IOException {
        Request request = new Request.Builder().url("http://" + SERVICE + path).build();
        try (Response response = rollcall.httpClient().newCall(request).execute()) {
            response.body().bytes();
            return response.code();
        }
    }

    /** Returns the bytes exchanged with instances in this caller's zone, and the bytes exchanged with all instances. */
    Counts bytes() {
        return new Counts(localBytes.sum(), totalBytes.sum());
    }

    /** Returns the number of instances that currently get no calls. */
    long countExclusions() {
        return rollcall.service(SERVICE).explain().stages().stream()
                .mapToLong(stage -> stage.exclusions().size())
                .sum();
    }

    @Override
    public void close() {
        rollcall.close();
        registry.close();
    }
}
