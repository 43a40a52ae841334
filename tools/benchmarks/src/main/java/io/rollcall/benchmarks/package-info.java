/** The commands that benchmark, simulate and soak-test Rollcall. Start with {@code Main}, which lists the commands. */
@NullMarked
package io.rollcall.benchmarks;

import org.jspecify.annotations.NullMarked;
