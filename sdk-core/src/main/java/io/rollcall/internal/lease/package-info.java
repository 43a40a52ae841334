/**
 * Keeps instances registered, from the first attempt to the confirmed removal.
 *
 * <p>Start with {@code LeaseLoop}, which sends the requests of one instance, and its state machine {@code LeaseState}.
 * {@code ProcessRegistrations} is the entry point, and {@code Registrar} manages the loops of one registry.
 */
@NullMarked
package io.rollcall.internal.lease;

import org.jspecify.annotations.NullMarked;
