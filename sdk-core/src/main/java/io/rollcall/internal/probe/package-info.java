/** Serves the liveness, readiness and drain endpoints for an orchestrator. Start with {@code ProbeServer}. */
@NullMarked
package io.rollcall.internal.probe;

import org.jspecify.annotations.NullMarked;
