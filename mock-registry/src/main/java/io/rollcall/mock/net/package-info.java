/** Simulates network faults between a client and a server. Start with {@link io.rollcall.mock.net.TcpProxy}. */
@NullMarked
package io.rollcall.mock.net;

import org.jspecify.annotations.NullMarked;
