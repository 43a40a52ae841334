package io.rollcall.spring.cloud;

import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Spring Cloud's reactive discovery client: no subscriber's thread waits for the registry. Threadsafe. */
class RollcallReactiveDiscoveryClient implements ReactiveDiscoveryClient {
    private final CloudCatalog catalog;
    private final int order;

    RollcallReactiveDiscoveryClient(CloudCatalog catalog, int order) {
        this.catalog = catalog;
        this.order = order;
    }

    @Override
    public String description() {
        return "Rollcall";
    }

    @Override
    public Flux<ServiceInstance> getInstances(String serviceId) {
        // Reactor must not cancel the stage itself, because others wait for it too.
        return Mono.fromFuture(() -> catalog.whenKnown(serviceId).toCompletableFuture(), true)
                .flatMapIterable(instances -> instances);
    }

    @Override
    public Flux<String> getServices() {
        return Mono.fromCallable(catalog::names)
                .subscribeOn(Schedulers.boundedElastic())
                .flatMapIterable(names -> names);
    }

    @Override
    public int getOrder() {
        return order;
    }
}
