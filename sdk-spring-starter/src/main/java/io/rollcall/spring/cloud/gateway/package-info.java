/**
 * Non-blocking load balancing for Spring Cloud Gateway on WebFlux. Start with {@code RollcallLoadBalancerClientFilter}.
 */
@NullMarked
package io.rollcall.spring.cloud.gateway;

import org.jspecify.annotations.NullMarked;
