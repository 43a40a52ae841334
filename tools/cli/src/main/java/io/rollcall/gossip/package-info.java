/**
 * Supports {@code ./rollcall gossip}. This code is in the same package as the gossip backend, because there is no
 * public API for listing the cluster's members.
 */
@NullMarked
package io.rollcall.gossip;

import org.jspecify.annotations.NullMarked;
