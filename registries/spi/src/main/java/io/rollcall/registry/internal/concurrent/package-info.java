/** Divides a thread pool among jobs. */
@NullMarked
package io.rollcall.registry.internal.concurrent;

import org.jspecify.annotations.NullMarked;
