/** Holds the headers, deadline and observation of the incoming request. Start with {@code PropagatedHeaders}. */
@NullMarked
package io.rollcall.spring.internal.propagation;

import org.jspecify.annotations.NullMarked;
