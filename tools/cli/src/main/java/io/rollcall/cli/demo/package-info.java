/** The {@code rollcall demo} command, which shows failover and draining over real sockets. Start with {@code Demo}. */
@NullMarked
package io.rollcall.cli.demo;

import org.jspecify.annotations.NullMarked;
