/**
 * Supports {@code ./rollcall gossip}. This code shares the gossip backend's package because no public API lists the
 * members.
 */
@NullMarked
package io.rollcall.gossip;

import org.jspecify.annotations.NullMarked;
