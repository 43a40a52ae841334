package io.rollcall.registry;

import io.rollcall.model.Experimental;
import java.time.Duration;

/**
 * Details of the newer registration that caused a {@linkplain RegistryException.Kind#CONFLICT conflict}, as reported by
 * the registry.
 *
 * @param number the generation of the newer registration
 * @param age how long the newer generation has been registered. The actual time may be longer
 * @param remainingTtl the time until the lease of the newer generation expires, unless the lease is renewed
 */
@Experimental
public record NewerGeneration(long number, Duration age, Duration remainingTtl) {}
