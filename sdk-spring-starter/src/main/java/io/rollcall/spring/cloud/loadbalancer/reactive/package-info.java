/**
 * Non-blocking load balancing for {@code @LoadBalanced} WebClients. Start with {@code RollcallExchangeFilterFunction}.
 */
@NullMarked
package io.rollcall.spring.cloud.loadbalancer.reactive;

import org.jspecify.annotations.NullMarked;
