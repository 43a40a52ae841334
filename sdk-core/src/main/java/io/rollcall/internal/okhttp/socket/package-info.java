/**
 * Connects OkHttp to instances. This package covers DNS, sockets, TLS, proxies and connection pools. Start with
 * {@link io.rollcall.internal.okhttp.socket.InstanceRoute}, which directs a request to an instance.
 */
@NullMarked
package io.rollcall.internal.okhttp.socket;

import org.jspecify.annotations.NullMarked;
