package io.rollcall.benchmarks.pick;

import io.rollcall.DiscoveredService;
import io.rollcall.Rollcall;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.model.ServiceInstance;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/** Benchmarks a pick through the SDK with a real registry, which includes the cost of the discovery cache. */
@State(Scope.Benchmark)
public class CachedPicks {
    private static final Duration DISCOVERY_TIMEOUT = Duration.ofSeconds(10);

    /** The name of the strategy. */
    @Param("round-robin")
    public String strategy = "";

    /** The number of instances. */
    @Param("100")
    public int n;

    private @Nullable MockRegistry registry;
    private @Nullable Rollcall rollcall;

    /** Registers the instances and waits until the SDK has discovered them. */
    @Setup
    public void discover() {
        MockRegistry newRegistry = MockRegistry.builder()
                .refreshCallers(false)
                .ttl(Duration.ofHours(1))
                .start();
        for (int i = 0; i < n; i++) {
            newRegistry.register(
                    RegistrationRequest.of(Fleet.SERVICE, Fleet.host(i), 8080).build());
        }
        Rollcall client = Rollcall.builder()
                .registry(newRegistry.uri().toString())
                .service(Fleet.SERVICE, (ServicePolicy.Builder policy) -> policy.strategy(strategy))
                .build();
        DiscoveredService service = client.service(Fleet.SERVICE);
        service.awaitInstances(n, DISCOVERY_TIMEOUT);
        registry = newRegistry;
        rollcall = client;
    }

    /** Closes the SDK and the registry. */
    @TearDown
    public void close() {
        if (rollcall != null) {
            rollcall.close();
        }
        if (registry != null) {
            registry.close();
        }
    }

    /** Looks up the service and chooses an instance. */
    @Benchmark
    @SuppressWarnings("NullAway") // discover() initializes the field.
    public ServiceInstance choose() {
        return rollcall.service(Fleet.SERVICE).choose();
    }
}
