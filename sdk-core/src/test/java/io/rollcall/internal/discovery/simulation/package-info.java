/** A seeded simulation of the discovery cache. Start with {@code CacheSimulation}. */
@NullMarked
package io.rollcall.internal.discovery.simulation;

import org.jspecify.annotations.NullMarked;
