/**
 * Propagates deadlines and headers from incoming requests to load-balanced calls. Start with
 * {@link io.rollcall.spring.propagation.RollcallPropagationAutoConfiguration}.
 */
@NullMarked
package io.rollcall.spring.propagation;

import org.jspecify.annotations.NullMarked;
