/** HTTP clients and authentication for the built-in backends. Start with {@code EndpointClient}. */
@NullMarked
package io.rollcall.registry.internal.http;

import org.jspecify.annotations.NullMarked;
