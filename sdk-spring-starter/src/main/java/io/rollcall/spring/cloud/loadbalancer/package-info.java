/**
 * Integrates Rollcall with Spring Cloud LoadBalancer. Start with
 * {@link io.rollcall.spring.cloud.loadbalancer.RollcallLoadBalancerAutoConfiguration}.
 */
@NullMarked
package io.rollcall.spring.cloud.loadbalancer;

import org.jspecify.annotations.NullMarked;
