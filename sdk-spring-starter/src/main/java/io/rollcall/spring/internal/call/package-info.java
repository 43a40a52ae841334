/** The load balancing and retry code that all of Spring's HTTP clients share. Start with {@code SpringCall}. */
@NullMarked
package io.rollcall.spring.internal.call;

import org.jspecify.annotations.NullMarked;
