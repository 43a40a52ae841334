package io.rollcall.testing;

import io.rollcall.Rollcall;
import io.rollcall.RollcallBuilder;
import java.net.URI;
import java.time.Duration;

/** Configures generous SDK timeouts, so that a busy test machine does not cause spurious failures. */
public final class LongTimeouts {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private LongTimeouts() {}

    /** Returns a builder for the registry at this address. */
    public static RollcallBuilder builder(URI registry) {
        return Rollcall.builder()
                .registry(registry.toString())
                .registryTimeout(MINUTE)
                .lookupTimeout(MINUTE);
    }
}
