package io.rollcall.spring.testing;

import com.sun.net.httpserver.HttpHandler;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.model.ServiceInstance;
import io.rollcall.testing.HttpInstance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** In-process instances of a service that respond with their ids: {@code u-1}, {@code u-2} and so on. */
public final class Fleet implements AutoCloseable {
    private final MockRegistry registry;
    private final String service;
    private final List<HttpInstance> instances = new ArrayList<>();

    private Fleet(MockRegistry registry, String service) {
        this.registry = registry;
        this.service = service;
    }

    /** Starts a registry that keeps instances without heartbeats for one hour. */
    public static MockRegistry registry() {
        return MockRegistry.builder()
                .refreshCallers(false)
                .ttl(Duration.ofHours(1))
                .start();
    }

    /** Starts an instance of each of these versions, registered as {@code service}. */
    public static Fleet start(MockRegistry registry, String service, String... versions) {
        Fleet fleet = new Fleet(registry, service);
        for (String version : versions) {
            fleet.add(version);
        }
        return fleet;
    }

    /** Starts another instance. */
    public HttpInstance add(String version) {
        String id = nextId();
        return add(version, exchange -> HttpInstance.sendResponse(exchange, 200, id));
    }

    /** Starts another instance with the given handler. */
    public HttpInstance add(String version, HttpHandler handler) {
        HttpInstance server = HttpInstance.start(service, nextId(), handler);
        instances.add(server);
        ServiceInstance instance = server.instance().build();
        registry.register(RegistrationRequest.of(service, instance.host(), instance.port())
                .id(instance.id())
                .metadata("version", version)
                .build());
        return server;
    }

    private String nextId() {
        return "u-" + (instances.size() + 1);
    }

    /** Returns the service name. */
    public String service() {
        return service;
    }

    /** Returns the instance with this number, starting at 1. */
    public HttpInstance instance(int number) {
        return instances.get(number - 1);
    }

    /** Stops an instance without deregistering it. */
    public void kill(int number) {
        instance(number).close();
    }

    /** Returns the total number of requests that the instances received. */
    public int requests() {
        return instances.stream()
                .mapToInt(instance -> instance.requests().size())
                .sum();
    }

    @Override
    public void close() {
        instances.forEach(HttpInstance::close);
    }
}
