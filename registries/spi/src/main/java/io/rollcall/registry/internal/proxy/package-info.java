/** Recognizes the responses of a proxy in front of a registry. */
@NullMarked
package io.rollcall.registry.internal.proxy;

import org.jspecify.annotations.NullMarked;
