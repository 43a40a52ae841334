/**
 * Health checks that determine the status of registered instances. Start with {@link io.rollcall.health.HealthCheck}.
 */
@NullMarked
package io.rollcall.health;

import org.jspecify.annotations.NullMarked;
