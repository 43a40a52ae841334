/** Keeps calls in the environment of their caller. */
@NullMarked
package io.rollcall.loadbalancer.internal.env;

import org.jspecify.annotations.NullMarked;
