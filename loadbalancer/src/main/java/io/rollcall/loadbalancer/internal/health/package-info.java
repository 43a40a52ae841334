/** Ejects failing instances and adjusts traffic shares from call outcomes. Start with {@code HealthScores}. */
@NullMarked
package io.rollcall.loadbalancer.internal.health;

import org.jspecify.annotations.NullMarked;
