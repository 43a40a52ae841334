package io.rollcall.registry;

import java.time.Duration;

/**
 * Details of the newer registration that caused a {@linkplain RegistryException.Kind#CONFLICT conflict}, as reported by
 * the registry.
 *
 * @param number the generation of the newer registration
 * @param age the newer generation has been registered for at least this long
 * @param left the time until the lease of the newer generation expires, unless the lease is renewed
 * @since 0.1
 */
public record NewerGeneration(long number, Duration age, Duration left) {}
