/** Selects the backend for a registry URL. Start with {@code Backends}. */
@NullMarked
package io.rollcall.internal.registry;

import org.jspecify.annotations.NullMarked;
