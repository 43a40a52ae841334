/** Parses and formats durations for several of Rollcall's modules. Start with {@code DurationParser}. */
@NullMarked
package io.rollcall.loadbalancer.internal.text;

import org.jspecify.annotations.NullMarked;
