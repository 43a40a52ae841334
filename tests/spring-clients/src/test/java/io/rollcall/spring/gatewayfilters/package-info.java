/**
 * Compares the filters of both gateways under Rollcall's balancer and under Spring's balancer. {@code Difference} has
 * the rules, and {@code WebFluxRoutes} and {@code MvcRoutes} have the routes.
 */
@NullMarked
package io.rollcall.spring.gatewayfilters;

import org.jspecify.annotations.NullMarked;
