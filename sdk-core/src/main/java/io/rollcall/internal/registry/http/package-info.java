/**
 * The client for Rollcall's native registry protocol, which uses HTTP and server-sent events. Start with
 * {@code HttpRegistry} for requests and {@code SnapshotStream} for watches.
 */
@NullMarked
package io.rollcall.internal.registry.http;

import org.jspecify.annotations.NullMarked;
