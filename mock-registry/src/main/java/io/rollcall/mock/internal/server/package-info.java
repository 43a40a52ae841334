/**
 * The embedded HTTP server, with its connection limits, deadlines, TLS and access log. This package contains no
 * registry logic. Start with {@code HttpListener}.
 */
@NullMarked
package io.rollcall.mock.internal.server;

import org.jspecify.annotations.NullMarked;
