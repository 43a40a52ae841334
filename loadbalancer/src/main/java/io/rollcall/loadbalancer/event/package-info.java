/** Defines the events of a load balancer. Start with {@code LoadBalancerListener}. */
@NullMarked
package io.rollcall.loadbalancer.event;

import org.jspecify.annotations.NullMarked;
