/**
 * Actuator support that exposes the state of Rollcall. Start with {@link io.rollcall.spring.actuate.RollcallEndpoint}.
 */
@NullMarked
package io.rollcall.spring.actuate;

import org.jspecify.annotations.NullMarked;
