/**
 * Helper classes for implementing a backend. Most backends start with {@code RegistryUrl} and {@code RegistryFailures}.
 *
 * <ul>
 *   <li>{@link io.rollcall.registry.support.RegistryUrl} parses the registry URL and its query parameters.
 *   <li>{@link io.rollcall.registry.support.AbstractRegistryProvider} is the base of a provider for such URLs.
 *   <li>{@link io.rollcall.registry.support.Login} provides the user name and password as separate values.
 *   <li>{@link io.rollcall.registry.support.RegistryFailures} creates exceptions with a reason and advice.
 *   <li>{@link io.rollcall.registry.text.InstanceText} converts instances to and from strings.
 *   <li>{@link io.rollcall.registry.support.InvalidEntries} drops invalid entries from responses.
 *   <li>{@link io.rollcall.registry.support.TimedViews} builds views for registries without revision numbers.
 *   <li>{@link io.rollcall.registry.support.Watches} runs watches, and polls registries that do not push changes.
 * </ul>
 */
@Experimental
@NullMarked
package io.rollcall.registry.support;

import io.rollcall.model.Experimental;
import org.jspecify.annotations.NullMarked;
