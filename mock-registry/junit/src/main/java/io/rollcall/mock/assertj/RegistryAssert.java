package io.rollcall.mock.assertj;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.request.RecordedRequest;
import io.rollcall.mock.request.RegistryRequest;
import io.rollcall.mock.request.RequestPattern;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.assertj.core.annotation.CheckReturnValue;
import org.assertj.core.api.AbstractAssert;

/**
 * AssertJ assertions for a mock registry. See {@link RegistryAssertions} for examples.
 *
 * @since 0.1
 */
public final class RegistryAssert extends AbstractAssert<RegistryAssert, MockRegistry> {

    RegistryAssert(MockRegistry registry) {
        super(registry, RegistryAssert.class);
    }

    /** Starts an assertion on the instances of a service. */
    @CheckReturnValue
    public ServiceAssert service(String name) {
        isNotNull();
        return new ServiceAssert(actual, this::error, name);
    }

    /** Expects at least one matching request. */
    @CheckReturnValue
    public Expectation received(RequestPattern pattern) {
        return received(pattern, Times.atLeast(1));
    }

    /** Expects the given number of matching requests, as in {@code received(register("order-service"), atLeast(2))}. */
    @CheckReturnValue
    public Expectation received(RequestPattern pattern, Times times) {
        isNotNull();
        return new Expectation(
                this::error,
                () -> times.matches(matchingRequests(pattern).size()),
                () -> "Expected " + times + " × " + pattern + ", but there "
                        + (matchingRequests(pattern).size() == 1 ? "was " : "were ")
                        + matchingRequests(pattern).size() + ".\n"
                        + formatRequests(pattern));
    }

    /**
     * Verifies that the registry has not received a matching request.
     *
     * @throws AssertionError if the registry has received a matching request
     */
    public RegistryAssert neverReceived(RequestPattern pattern) {
        received(pattern, Times.exactly(0)).now();
        return this;
    }

    /** Pass the message as a format argument, so that AssertJ does not interpret percent signs in the message. */
    private AssertionError error(String message) {
        return failure("%n%s", message);
    }

    private List<RecordedRequest> matchingRequests(RequestPattern pattern) {
        return actual.requests(pattern);
    }

    /** Formats the recorded requests as a table, with the closest matches first. */
    private String formatRequests(RequestPattern pattern) {
        List<RecordedRequest> requests = actual.requests();
        if (requests.isEmpty()) {
            return "  No request was received.\n";
        }
        Instant firstReceivedAt = requests.get(0).receivedAt();
        TextTable table = new TextTable("", "after", "operation", "service", "instance", "status", "fault");
        requests.stream()
                .sorted(Comparator.comparingInt(recorded -> distance(recorded.request(), pattern)))
                .forEach(recorded -> table.add(
                        pattern.test(recorded.request()) ? "matches" : "",
                        Duration.between(firstReceivedAt, recorded.receivedAt()).toMillis() + " ms",
                        recorded.request().operation().name().toLowerCase(Locale.ROOT),
                        String.join(", ", recorded.request().services()),
                        String.join(", ", recorded.request().instanceIds()),
                        recorded.status() == 0 ? "none" : String.valueOf(recorded.status()),
                        recorded.fault()));
        return table.toString();
    }

    /** Ranks a request for sorting: 0 for a full match, 1 if only the operation matches, and 2 for no match. */
    private static int distance(RegistryRequest request, RequestPattern pattern) {
        if (pattern.test(request)) {
            return 0;
        }
        return pattern.operations().contains(request.operation()) ? 1 : 2;
    }
}
