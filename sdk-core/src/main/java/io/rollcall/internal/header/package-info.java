/** Interprets the HTTP headers that affect retries and load balancing. */
@NullMarked
package io.rollcall.internal.header;

import org.jspecify.annotations.NullMarked;
