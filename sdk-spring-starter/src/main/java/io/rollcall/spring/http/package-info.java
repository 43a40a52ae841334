/**
 * Load-balanced HTTP clients that do not require Spring Cloud. Start with
 * {@link io.rollcall.spring.http.RollcallBalanced}.
 */
@NullMarked
package io.rollcall.spring.http;

import org.jspecify.annotations.NullMarked;
