/** A simulation that runs the gossip protocol on a virtual network. Start with {@code VirtualNetwork}. */
@NullMarked
package io.rollcall.gossip;

import org.jspecify.annotations.NullMarked;
