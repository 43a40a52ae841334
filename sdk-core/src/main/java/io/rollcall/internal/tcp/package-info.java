/**
 * Detects hosts that have vanished without closing their connections. The only evidence is the lack of TCP
 * acknowledgments, because the kernel of a slow, overloaded, frozen or draining server still sends them. Start with
 * {@link io.rollcall.internal.tcp.HostMonitor}.
 */
@NullMarked
package io.rollcall.internal.tcp;

import org.jspecify.annotations.NullMarked;
