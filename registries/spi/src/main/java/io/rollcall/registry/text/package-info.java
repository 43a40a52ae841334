/**
 * Serialization of instances for registries that store arbitrary strings. See
 * {@link io.rollcall.registry.text.InstanceText}.
 */
@Experimental
@NullMarked
package io.rollcall.registry.text;

import io.rollcall.model.Experimental;
import org.jspecify.annotations.NullMarked;
