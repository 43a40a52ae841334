/**
 * Connects the registration with Actuator health. {@code RollcallHealthIndicator} reports the registration state, and
 * {@code IndicatorChecks} turns health indicators into registration health checks.
 */
@NullMarked
package io.rollcall.spring.health;

import org.jspecify.annotations.NullMarked;
