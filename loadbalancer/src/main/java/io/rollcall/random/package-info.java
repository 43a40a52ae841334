/** Provides an injectable source of random numbers, so that tests and simulations are reproducible. */
@NullMarked
package io.rollcall.random;

import org.jspecify.annotations.NullMarked;
