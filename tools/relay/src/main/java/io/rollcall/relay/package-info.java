/**
 * A local registry that keeps an edge site working while the upstream registry is unreachable. Start with
 * {@link io.rollcall.relay.Relay}.
 */
@Experimental
@NullMarked
package io.rollcall.relay;

import io.rollcall.model.Experimental;
import org.jspecify.annotations.NullMarked;
