/**
 * The immutable model of registered instances, and its validation. Start with
 * {@link io.rollcall.mock.instance.RegistrationRequest}.
 */
@NullMarked
package io.rollcall.mock.instance;

import org.jspecify.annotations.NullMarked;
