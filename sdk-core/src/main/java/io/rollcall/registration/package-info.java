/**
 * Types for managing the registered instances of this process. Start with
 * {@link io.rollcall.registration.Registration}.
 */
@NullMarked
package io.rollcall.registration;

import org.jspecify.annotations.NullMarked;
