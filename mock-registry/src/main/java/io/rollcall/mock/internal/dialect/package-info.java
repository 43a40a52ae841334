/**
 * Shared code for dialects, which emulate the HTTP APIs of Eureka, Consul and Nacos. Each dialect has a subpackage, and
 * no dialect depends on the HTTP server. Start with {@code Dialect}.
 */
@NullMarked
package io.rollcall.mock.internal.dialect;

import org.jspecify.annotations.NullMarked;
