/**
 * Load balancing for {@code @LoadBalanced} RestClients and RestTemplates. Start with
 * {@code RollcallLoadBalancerInterceptor}.
 */
@NullMarked
package io.rollcall.spring.cloud.loadbalancer.blocking;

import org.jspecify.annotations.NullMarked;
