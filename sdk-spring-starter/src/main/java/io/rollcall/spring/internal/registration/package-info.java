/** Registers the application and keeps its status up to date. Start with {@code DefaultRollcallRegistration}. */
@NullMarked
package io.rollcall.spring.internal.registration;

import org.jspecify.annotations.NullMarked;
