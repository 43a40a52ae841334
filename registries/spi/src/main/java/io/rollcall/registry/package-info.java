/**
 * The service provider interface (SPI) for registries. To support a new kind of registry, implement
 * {@link io.rollcall.registry.RegistryBackend} and {@link io.rollcall.registry.RegistryBackendProvider}. Start with
 * {@code RegistryBackend}, which includes an example.
 */
@NullMarked
package io.rollcall.registry;

import org.jspecify.annotations.NullMarked;
