/**
 * Small utilities that all components of a {@link io.rollcall.Rollcall} share. {@code SdkRuntime} bundles the clock,
 * randomness and executors.
 */
@NullMarked
package io.rollcall.internal;

import org.jspecify.annotations.NullMarked;
