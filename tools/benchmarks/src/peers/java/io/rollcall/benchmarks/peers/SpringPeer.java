package io.rollcall.benchmarks.peers;

import io.rollcall.benchmarks.overload.Picker;
import io.rollcall.benchmarks.pick.Fleet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.DefaultRequest;
import org.springframework.cloud.client.loadbalancer.DefaultRequestContext;
import org.springframework.cloud.client.loadbalancer.LoadBalancerProperties;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.Response;
import org.springframework.cloud.client.loadbalancer.reactive.ReactiveLoadBalancer;
import org.springframework.cloud.loadbalancer.config.LoadBalancerZoneConfig;
import org.springframework.cloud.loadbalancer.core.CachingServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.HintBasedServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.RoundRobinLoadBalancer;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.WeightedServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.ZonePreferenceServiceInstanceListSupplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The adapter for Spring Cloud LoadBalancer. Like Spring's blocking client, the adapter blocks on the {@code Mono} of
 * each pick.
 */
final class SpringPeer {
    private static final String HINT = "zone-1";

    private SpringPeer() {}

    static Peer weighted(int n) {
        return of(n, supplier -> new WeightedServiceInstanceListSupplier(cached(supplier), SpringPeer::weight));
    }

    static Peer hint(int n) {
        return of(n, supplier -> new HintBasedServiceInstanceListSupplier(cached(supplier), new Properties()));
    }

    private static int weight(ServiceInstance instance) {
        Map<String, String> metadata = instance.getMetadata();
        return metadata == null ? 1 : Integer.parseInt(metadata.getOrDefault("weight", "1"));
    }

    static ServiceInstanceListSupplier cached(ServiceInstanceListSupplier supplier) {
        return new CachingServiceInstanceListSupplier(
                supplier,
                new ConcurrentMapCacheManager(CachingServiceInstanceListSupplier.SERVICE_INSTANCE_CACHE_NAME));
    }

    static Peer of(int n, UnaryOperator<ServiceInstanceListSupplier> decorator) {
        List<ServiceInstance> instances =
                IntStream.range(0, n).mapToObj(SpringPeer::instance).toList();
        ServiceInstanceListSupplier supplier = decorator.apply(new ListSupplier(() -> instances));
        RoundRobinLoadBalancer balancer = new RoundRobinLoadBalancer(new SingletonProvider(supplier), Fleet.SERVICE);
        Request<?> request = new DefaultRequest<>(new DefaultRequestContext(null, HINT));
        return () -> Objects.requireNonNull(Mono.from(balancer.choose(request)).block());
    }

    /** Creates Spring's round robin for real calls. */
    static Picker roundRobin() {
        return picker(Map.of(), supplier -> supplier);
    }

    /** Creates Spring's round robin with a preference for the instances in {@code zone}. */
    static Picker inZone(String zone, Map<Integer, String> zones) {
        return picker(
                zones,
                supplier -> new ZonePreferenceServiceInstanceListSupplier(supplier, new LoadBalancerZoneConfig(zone)));
    }

    private static Picker picker(Map<Integer, String> zones, UnaryOperator<ServiceInstanceListSupplier> decorator) {
        AtomicReference<List<ServiceInstance>> instances = new AtomicReference<>(List.of());
        RoundRobinLoadBalancer balancer =
                new RoundRobinLoadBalancer(new SingletonProvider(decorator.apply(new ListSupplier(instances::get))), Fleet.SERVICE);
        return new Picker() {
            @Override
            public void update(List<Integer> ports) {
                instances.set(ports.stream()
                        .<ServiceInstance>map(port -> new DefaultServiceInstance(
                                "u-" + port,
                                Fleet.SERVICE,
                                "127.0.0.1",
                                port,
                                false,
                                Map.of("zone", zones.getOrDefault(port, ""))))
                        .toList());
            }

            @Override
            public Picked pick() {
                Response<ServiceInstance> response =
                        Objects.requireNonNull(Mono.from(balancer.choose()).block());
                int port = Objects.requireNonNull(response.getServer()).getPort();
                return () -> port;
            }
        };
    }

    private static ServiceInstance instance(int i) {
        return new DefaultServiceInstance(
                "u-" + i,
                Fleet.SERVICE,
                Fleet.host(i),
                8080,
                false,
                Map.of("weight", Integer.toString(Fleet.weight(i)), "hint", "zone-" + i % 3));
    }

    private record ListSupplier(Supplier<List<ServiceInstance>> instances) implements ServiceInstanceListSupplier {
        @Override
        public String getServiceId() {
            return Fleet.SERVICE;
        }

        @Override
        public Flux<List<ServiceInstance>> get() {
            return Flux.just(instances.get());
        }
    }

    private record SingletonProvider(ServiceInstanceListSupplier supplier) implements ObjectProvider<ServiceInstanceListSupplier> {
        @Override
        public ServiceInstanceListSupplier getObject() {
            return supplier;
        }
    }

    /** A factory with default properties and no beans. */
    private static final class Properties implements ReactiveLoadBalancer.Factory<ServiceInstance> {
        private final LoadBalancerProperties properties = new LoadBalancerProperties();

        @Override
        public LoadBalancerProperties getProperties(String serviceId) {
            return properties;
        }

        @Override
        public ReactiveLoadBalancer<ServiceInstance> getInstance(String serviceId) {
            throw new UnsupportedOperationException();
        }

        @Override
        public <X> Map<String, X> getInstances(String name, Class<X> type) {
            return Map.of();
        }

        @Override
        public <X> X getInstance(String name, Class<?> type, Class<?>... generics) {
            throw new UnsupportedOperationException();
        }
    }
}
