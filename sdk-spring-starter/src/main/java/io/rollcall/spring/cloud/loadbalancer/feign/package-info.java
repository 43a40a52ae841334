/** Load balancing for OpenFeign clients. Start with {@code RollcallFeignClient}. */
@NullMarked
package io.rollcall.spring.cloud.loadbalancer.feign;

import org.jspecify.annotations.NullMarked;
