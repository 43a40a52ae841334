package io.rollcall.internal.registry.guard;

import io.github.resilience4j.retry.Retry;
import io.github.resilience4j.retry.RetryConfig;
import io.github.resilience4j.retry.RetryRegistry;
import io.rollcall.random.Randomness;
import io.rollcall.registry.RegistryException;
import org.jspecify.annotations.Nullable;

/** The resilience4j {@link Retry} for reads from service registries. This class is thread-safe. */
public final class ReadRetry implements AutoCloseable {
    private static final String NAME = "rollcall-registry";
    private static final int DEFAULT_ATTEMPTS = 2;
    private static final long MIN_DELAY_MILLIS = 50;
    private static final long DELAY_SPREAD_MILLIS = 200;

    private final Retry retry;
    private final @Nullable RetryRegistry registry;

    /**
     * Creates the retry.
     *
     * @param config the attempts and delays, or null for one retry after 50 to 250 ms
     * @param registry the resilience4j registry that holds the retry until this object is closed, or null
     */
    public ReadRetry(@Nullable RetryConfig config, @Nullable RetryRegistry registry, Randomness randomness) {
        RetryConfig effectiveConfig = restrictToTransientFailures(config == null ? defaultConfig(randomness) : config);
        this.registry = registry;
        if (registry == null) {
            this.retry = Retry.of(NAME, effectiveConfig);
        } else {
            // Remove any existing Retry with this name. The registry would otherwise return that Retry, which may have
            // a different configuration.
            registry.remove(NAME);
            this.retry = registry.retry(NAME, effectiveConfig);
        }
    }

    private static RetryConfig defaultConfig(Randomness randomness) {
        return RetryConfig.custom()
                .maxAttempts(DEFAULT_ATTEMPTS)
                .intervalFunction(attempt -> MIN_DELAY_MILLIS + (long) (randomness.nextDouble() * DELAY_SPREAD_MILLIS))
                .build();
    }

    private static RetryConfig restrictToTransientFailures(RetryConfig config) {
        return RetryConfig.custom()
                .maxAttempts(config.getMaxAttempts())
                .intervalBiFunction(config.getIntervalBiFunction())
                .retryOnException(e -> e instanceof RegistryException failure
                        && failure.kind().isTransient()
                        && config.getExceptionPredicate().test(e))
                .build();
    }

    /**
     * Starts the retry context for one read. The asynchronous context returns each delay instead of sleeping, so the
     * caller can wait on Rollcall's scheduler.
     */
    <T> Retry.AsyncContext<T> newContext() {
        return retry.asyncContext();
    }

    @Override
    public void close() {
        if (registry != null && registry.find(NAME).filter(retry::equals).isPresent()) {
            registry.remove(NAME);
        }
    }
}
