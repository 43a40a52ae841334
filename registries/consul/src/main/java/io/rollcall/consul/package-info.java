/**
 * The Consul backend. It registers instances as services with TTL checks, and watches services with blocking queries.
 * Start with {@code ConsulRegistry}, which delegates to {@code AgentRegistrations} and {@code BlockingQueries}.
 */
@NullMarked
package io.rollcall.consul;

import org.jspecify.annotations.NullMarked;
