package io.rollcall.mock.assertj;

import io.rollcall.mock.MockRegistry;
import java.util.Objects;
import org.assertj.core.annotation.CheckReturnValue;

/**
 * The entry point for AssertJ assertions on a mock registry. Import {@code assertThat} statically.
 *
 * <pre>{@code
 * assertThat(registry).service("order-service").hasInstances(1).withMetadata("version", "1.4.0").within(seconds(5));
 * assertThat(registry).received(register("order-service"), atLeast(2)).within(seconds(5));
 * assertThat(registry).neverReceived(deregister());
 * }</pre>
 *
 * <p>An expectation is checked only when you call {@code within(duration)} or {@code now()}. Error Prone and SpotBugs
 * report an expectation that has neither {@code within} nor {@code now}.
 *
 * @since 0.1
 */
@CheckReturnValue
public final class RegistryAssertions {
    private RegistryAssertions() {}

    /** Starts an assertion on a mock registry. */
    public static RegistryAssert assertThat(MockRegistry registry) {
        Objects.requireNonNull(registry, "registry");
        return new RegistryAssert(registry);
    }
}
