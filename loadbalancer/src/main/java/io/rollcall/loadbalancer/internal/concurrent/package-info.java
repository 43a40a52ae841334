/** Creates the threads and runs the background tasks of all Rollcall modules. Start with {@code Tasks}. */
@NullMarked
package io.rollcall.loadbalancer.internal.concurrent;

import org.jspecify.annotations.NullMarked;
