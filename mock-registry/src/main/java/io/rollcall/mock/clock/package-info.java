/** The registry's clock. Use {@link io.rollcall.mock.clock.VirtualClock} for deterministic tests. */
@NullMarked
package io.rollcall.mock.clock;

import org.jspecify.annotations.NullMarked;
