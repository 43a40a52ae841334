package io.rollcall.loadbalancer.strategy;

import io.rollcall.model.Experimental;

/**
 * Creates strategies whose names start with a scheme, such as {@code wasm:/etc/rollcall/p2c.wasm}. The rest of the name
 * locates or configures the strategy. A strategy with a fixed name needs no provider.
 *
 * <p>Providers are loaded with {@link java.util.ServiceLoader}. List the class in
 * {@code META-INF/services/io.rollcall.loadbalancer.strategy.StrategyProvider}, or in a {@code provides} clause of its
 * module. Implementations must be thread-safe.
 *
 * @since 0.1
 */
@Experimental
public interface StrategyProvider {

    /** Returns the scheme that this provider handles, in lowercase letters and without the colon. */
    String scheme();

    /**
     * Creates the strategy with the given name. Equal names must give equal strategies.
     *
     * @param name the full name, including the scheme
     * @throws IllegalArgumentException if the name is invalid
     */
    Strategy create(String name);
}
