/** Selects the injected fault for each request. Start with {@code FaultPlan}. */
@NullMarked
package io.rollcall.mock.internal.fault;

import org.jspecify.annotations.NullMarked;
