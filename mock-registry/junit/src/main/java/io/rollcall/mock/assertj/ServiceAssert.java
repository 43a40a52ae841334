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
    private final Function<String, AssertionError> errorFactory;
    private final String service;
    private final Times times;
    private final Predicate<RegisteredInstance> filter;
    private final String filterDescription;

    ServiceAssert(MockRegistry registry, Function<String, AssertionError> errorFactory, String service) {
        this(registry, errorFactory, service, Times.atLeast(1), instance -> true, "");
    }

    private ServiceAssert(
            MockRegistry registry,
            Function<String, AssertionError> errorFactory,
            String service,
            Times times,
            Predicate<RegisteredInstance> filter,
            String filterDescription) {
        this.registry = registry;
        this.errorFactory = errorFactory;
        this.service = service;
        this.times = times;
        this.filter = filter;
        this.filterDescription = filterDescription;
    }

    /** Expects exactly the given number of matching instances. By default, at least one instance must match. */
    public ServiceAssert hasInstances(int number) {
        return hasInstances(Times.exactly(number));
    }

    /** Expects the number of matching instances to be in the given range. */
    public ServiceAssert hasInstances(Times number) {
        return new ServiceAssert(registry, errorFactory, service, number, filter, filterDescription);
    }

    /** Expects no matching instances. */
    public ServiceAssert hasNoInstances() {
        return hasInstances(0);
    }

    /** Counts only instances that have the given metadata entry. */
    public ServiceAssert withMetadata(String key, String value) {
        return withFilter(instance -> value.equals(instance.metadata().get(key)), key + "=" + value);
    }

    /** Counts only instances that have the given status. */
    public ServiceAssert withStatus(RegisteredStatus status) {
        return withFilter(instance -> instance.status() == status, "status " + status);
    }

    /** Counts only the instance that has the given ID. */
    public ServiceAssert withId(String instanceId) {
        return withFilter(instance -> instance.id().equals(instanceId), "id " + instanceId);
    }

    private ServiceAssert withFilter(Predicate<RegisteredInstance> condition, String description) {
        String newDescription =
                filterDescription.isEmpty() ? " with " + description : filterDescription + ", " + description;
        return new ServiceAssert(registry, errorFactory, service, times, filter.and(condition), newDescription);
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
        return new Expectation(
                errorFactory, () -> times.matches(countMatches(registry.instances(service))), this::describeFailure);
    }

    private int countMatches(List<RegisteredInstance> instances) {
        return (int) instances.stream().filter(filter).count();
    }

    private String describeFailure() {
        List<RegisteredInstance> instances = registry.instances(service);
        int matchCount = countMatches(instances);
        return "Expected " + times + " × instance of " + service + filterDescription + ", but there "
                + (matchCount == 1 ? "was " : "were ") + matchCount + ".\n"
                + formatInstances(instances);
    }

    private String formatInstances(List<RegisteredInstance> instances) {
        if (instances.isEmpty()) {
            String serviceNames =
                    registry.services().stream().map(RegisteredService::name).collect(Collectors.joining(", "));
            return "  No instance of " + service + " is registered; registered services: "
                    + (serviceNames.isEmpty() ? "none" : serviceNames) + ".\n";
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
