/** Simulates network faults between a client and a server. Start with {@link io.rollcall.mock.net.TcpProxy}. */
@Experimental
@NullMarked
package io.rollcall.mock.net;

import io.rollcall.mock.instance.Experimental;
import org.jspecify.annotations.NullMarked;
