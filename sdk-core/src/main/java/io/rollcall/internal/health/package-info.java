/** Runs health checks and combines their results. Start with {@code HealthMonitor}. */
@NullMarked
package io.rollcall.internal.health;

import org.jspecify.annotations.NullMarked;
