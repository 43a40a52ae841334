/**
 * The exception, headers and options of load-balanced HTTP calls. Start with
 * {@link io.rollcall.http.ServiceCallException} to handle a failed call.
 */
@NullMarked
package io.rollcall.http;

import org.jspecify.annotations.NullMarked;
