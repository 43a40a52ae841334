/**
 * Provides the load balancing strategies. Start with {@code Strategies}, or implement {@code Strategy} to add your own.
 *
 * <p>The built-in strategies are package-private classes here. They implement {@code Strategy} and are created by
 * {@code Strategies}, so moving them to another package would create a dependency cycle.
 */
@NullMarked
package io.rollcall.loadbalancer.strategy;

import org.jspecify.annotations.NullMarked;
