/**
 * Inspects and rewrites OkHttp requests and responses. Start with
 * {@link io.rollcall.internal.okhttp.request.ServiceHosts}, which recognizes service names, and
 * {@link io.rollcall.internal.okhttp.request.HttpRequestContext}, which provides the attributes for routing.
 */
@NullMarked
package io.rollcall.internal.okhttp.request;

import org.jspecify.annotations.NullMarked;
