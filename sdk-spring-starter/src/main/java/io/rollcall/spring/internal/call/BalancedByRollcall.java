package io.rollcall.spring.internal.call;

/** Marks the load balancer and lifecycle beans that Rollcall adds to the child context of a service. */
public interface BalancedByRollcall {}
