/** Parses and formats durations and messages for several of Rollcall's modules. Start with {@code DurationParser}. */
@NullMarked
package io.rollcall.loadbalancer.internal.text;

import org.jspecify.annotations.NullMarked;
