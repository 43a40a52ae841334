/** The thread pools and shutdown handling of a {@link io.rollcall.Rollcall}. Start with {@code SdkThreads}. */
@NullMarked
package io.rollcall.internal.runtime;

import org.jspecify.annotations.NullMarked;
