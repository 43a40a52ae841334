package io.rollcall.spring.internal.call;

/** Marks the load balancer and the lifecycle that Rollcall provides for a service. */
public interface BalancedByRollcall {}
