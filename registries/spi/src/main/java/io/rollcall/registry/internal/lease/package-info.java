/** Batches the heartbeats of several instances into one request. See {@code JointHeartbeats}. */
@NullMarked
package io.rollcall.registry.internal.lease;

import org.jspecify.annotations.NullMarked;
