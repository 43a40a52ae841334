/** Adapters that set up the load balancers of other libraries as an application would. Start with {@code Peer}. */
@NullMarked
package io.rollcall.benchmarks.peers;

import org.jspecify.annotations.NullMarked;
