/**
 * Recorded registry requests and the patterns that match them. Start with
 * {@link io.rollcall.mock.request.RequestPattern}.
 */
@NullMarked
package io.rollcall.mock.request;

import org.jspecify.annotations.NullMarked;
