/** Parsers that several of Rollcall's modules share. {@code DurationParser} is the only class. */
@NullMarked
package io.rollcall.loadbalancer.internal.text;

import org.jspecify.annotations.NullMarked;
