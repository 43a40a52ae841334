/**
 * Request handling that all routes share: security checks, JSON, error responses and fault injection. Start with
 * {@code RequestInterceptor} and {@code Responder}.
 */
@NullMarked
package io.rollcall.mock.internal.http;

import org.jspecify.annotations.NullMarked;
