/**
 * Provides the client-side load balancer. The balancer picks an instance for each request, using a precompiled routing
 * plan, and learns from the outcome of each call. Start with {@link io.rollcall.loadbalancer.LoadBalancer}.
 *
 * <p>The classes that build an {@code Explanation} and record a {@code Selection}'s outcome are package-private here.
 * Moving them to an internal package would create a dependency cycle with those public types.
 */
@NullMarked
package io.rollcall.loadbalancer;

import org.jspecify.annotations.NullMarked;
