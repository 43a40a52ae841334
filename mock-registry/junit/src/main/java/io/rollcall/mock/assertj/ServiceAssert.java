package io.rollcall.mock.assertj;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegisteredService;
import io.rollcall.mock.instance.RegisteredStatus;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.assertj.core.annotation.CheckReturnValue;

/**
 * An assertion about the number of matching instances of a service. The assertion is checked only when you call
 * {@link #now()} or {@link #within}. This class is immutable.
 *
 * @since 0.1
 */
@CheckReturnValue
public final class ServiceAssert {
    private final MockRegistry registry;
    private final Function<String, AssertionError> errors;
    private final String service;
    private final Times times;
    private final Predicate<RegisteredInstance> filter;
    private final String properties;

    ServiceAssert(MockRegistry registry, Function<String, AssertionError> errors, String service) {
        this(registry, errors, service, Times.atLeast(1), instance -> true, "");
    }

    private ServiceAssert(
            MockRegistry registry,
            Function<String, AssertionError> errors,
            String service,
            Times times,
            Predicate<RegisteredInstance> filter,
            String properties) {
        this.registry = registry;
        this.errors = errors;
        this.service = service;
        this.times = times;
        this.filter = filter;
        this.properties = properties;
    }

    /** Expects exactly the given number of matching instances. By default, at least one instance must match. */
    public ServiceAssert hasInstances(int number) {
        return hasInstances(Times.exactly(number));
    }

    /** Expects the number of matching instances to be in the given range. */
    public ServiceAssert hasInstances(Times number) {
        return new ServiceAssert(registry, errors, service, number, filter, properties);
    }

    /** Expects no matching instances. */
    public ServiceAssert hasNoInstances() {
        return hasInstances(0);
    }

    /** Counts only instances that have the given metadata entry. */
    public ServiceAssert withMetadata(String key, String value) {
        return with(instance -> value.equals(instance.metadata().get(key)), key + "=" + value);
    }

    /** Counts only instances that have the given status. */
    public ServiceAssert withStatus(RegisteredStatus status) {
        return with(instance -> instance.status() == status, "status " + status);
    }

    /** Counts only the instance that has the given ID. */
    public ServiceAssert withId(String instanceId) {
        return with(instance -> instance.id().equals(instanceId), "id " + instanceId);
    }

    private ServiceAssert with(Predicate<RegisteredInstance> added, String description) {
        String all = properties.isEmpty() ? " with " + description : properties + ", " + description;
        return new ServiceAssert(registry, errors, service, times, filter.and(added), all);
    }

    /**
     * Verifies that the expected number of instances is registered now.
     *
     * @throws AssertionError if the number of matching instances differs
     */
    public void now() {
        expectation().now();
    }

    /**
     * Waits until the expected number of instances is registered.
     *
     * @param duration the timeout, in real time
     * @throws AssertionError if the timeout elapses or the thread is interrupted
     */
    public void within(Duration duration) {
        expectation().within(duration);
    }

    private Expectation expectation() {
        return new Expectation(errors, () -> times.matches(countMatches(registry.instances(service))), this::failure);
    }

    private int countMatches(List<RegisteredInstance> instances) {
        return (int) instances.stream().filter(filter).count();
    }

    private String failure() {
        List<RegisteredInstance> instances = registry.instances(service);
        int counted = countMatches(instances);
        return "Expected " + times + " × instance of " + service + properties + ", but there "
                + (counted == 1 ? "was " : "were ") + counted + ".\n"
                + table(instances);
    }

    private String table(List<RegisteredInstance> instances) {
        if (instances.isEmpty()) {
            String others =
                    registry.services().stream().map(RegisteredService::name).collect(Collectors.joining(", "));
            return "  No instance of " + service + " is registered; registered services: "
                    + (others.isEmpty() ? "none" : others) + ".\n";
        }
        TextTable table = new TextTable("id", "address", "status", "metadata");
        instances.forEach(instance -> table.add(
                instance.id(),
                instance.ip() + ":" + instance.port(),
                instance.status().name(),
                new TreeMap<>(instance.metadata()).toString()));
        return table.toString();
    }
}
