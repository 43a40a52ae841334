/**
 * Tests that search for faults instead of checking known ones. {@code DifferentialTest} compares each balanced client
 * with its plain form, and {@code StressTest} checks invariants under random faults. Both use only public API.
 */
@NullMarked
package io.rollcall.spring.invariants;

import org.jspecify.annotations.NullMarked;
