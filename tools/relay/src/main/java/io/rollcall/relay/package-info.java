/**
 * A local registry that keeps an edge site working while the upstream registry is unreachable. Start with
 * {@link io.rollcall.relay.Relay}.
 */
@NullMarked
package io.rollcall.relay;

import org.jspecify.annotations.NullMarked;
