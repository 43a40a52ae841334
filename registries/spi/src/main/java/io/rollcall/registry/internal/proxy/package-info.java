/** Detects responses that come from a proxy in front of a registry. See {@code ProxyRejections}. */
@NullMarked
package io.rollcall.registry.internal.proxy;

import org.jspecify.annotations.NullMarked;
