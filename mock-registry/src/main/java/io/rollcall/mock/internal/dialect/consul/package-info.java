/** Emulates Consul's services, health checks and blocking queries. Start with {@code ConsulDialect}. */
@NullMarked
package io.rollcall.mock.internal.dialect.consul;

import org.jspecify.annotations.NullMarked;
