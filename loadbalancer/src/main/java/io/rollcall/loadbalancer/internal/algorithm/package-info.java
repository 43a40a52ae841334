/** Provides hashing, weighted random choice and round-robin schedules for strategies. This package is internal. */
@NullMarked
package io.rollcall.loadbalancer.internal.algorithm;

import org.jspecify.annotations.NullMarked;
