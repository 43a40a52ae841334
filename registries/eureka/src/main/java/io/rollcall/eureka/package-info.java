/**
 * The Eureka backend. It renews leases with heartbeats, and polls for deltas to keep instance lists current. Start with
 * {@code EurekaRegistry}. {@code InstanceInfo} defines how an instance is stored.
 */
@NullMarked
package io.rollcall.eureka;

import org.jspecify.annotations.NullMarked;
