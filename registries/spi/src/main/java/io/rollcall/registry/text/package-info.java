/**
 * Serialization of instances for registries that store arbitrary strings. See
 * {@link io.rollcall.registry.text.InstanceText}.
 */
@NullMarked
package io.rollcall.registry.text;

import org.jspecify.annotations.NullMarked;
