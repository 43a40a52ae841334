package io.rollcall.testing;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;

import io.rollcall.Rollcall;
import io.rollcall.RollcallBuilder;
import io.rollcall.random.Randomness;
import java.net.URI;
import java.util.stream.Stream;

/**
 * Replaces the SDK's timeouts for the registry and the first lookup, which a busy test machine can exceed. Use this
 * class in each test that reaches a registry over a socket, unless the test is about one of those timeouts.
 */
public final class LongTimeouts {
    private LongTimeouts() {}

    /** Returns a builder without a registry. Its randomness is seeded, so that the shares of calls are repeatable. */
    public static RollcallBuilder builder() {
        return Rollcall.builder()
                .randomness(Randomness.seeded(1))
                .registryTimeout(AWAIT_TIMEOUT)
                .lookupTimeout(AWAIT_TIMEOUT);
    }

    /** Returns a builder for the registry at this address. */
    public static RollcallBuilder builder(URI registry) {
        return builder().registry(registry.toString());
    }

    /** Connects to the registry at this address. */
    public static Rollcall connect(URI registry) {
        return builder(registry).build();
    }

    /** Returns the Spring properties for the registry at this address, followed by {@code otherProperties}. */
    public static String[] properties(URI registry, String... otherProperties) {
        Stream<String> properties = Stream.of(
                "rollcall.registry=" + registry,
                "rollcall.request-timeout=" + AWAIT_TIMEOUT,
                "rollcall.discovery.lookup-timeout=" + AWAIT_TIMEOUT);
        return Stream.concat(properties, Stream.of(otherProperties)).toArray(String[]::new);
    }
}
