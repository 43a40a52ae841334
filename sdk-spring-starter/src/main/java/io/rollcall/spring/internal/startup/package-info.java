/**
 * Hooks that run before any bean exists, for config server discovery, class preloading and native image hints. Each
 * class is listed in {@code spring.factories} or {@code aot.factories}.
 */
@NullMarked
package io.rollcall.spring.internal.startup;

import org.jspecify.annotations.NullMarked;
