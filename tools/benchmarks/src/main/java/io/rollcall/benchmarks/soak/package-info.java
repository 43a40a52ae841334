/** The soak test, which checks invariants while a fleet runs under random faults. Start with {@code Soak}. */
@NullMarked
package io.rollcall.benchmarks.soak;

import org.jspecify.annotations.NullMarked;
