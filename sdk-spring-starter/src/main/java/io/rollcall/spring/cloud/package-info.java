/**
 * Implements Spring Cloud's discovery client and service registry interfaces. Start with
 * {@link io.rollcall.spring.cloud.RollcallDiscoveryClientAutoConfiguration}.
 */
@NullMarked
package io.rollcall.spring.cloud;

import org.jspecify.annotations.NullMarked;
