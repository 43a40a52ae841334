/** Load balancing for Spring Cloud Gateway Server MVC. Start with {@code RollcallProxyExchange}. */
@NullMarked
package io.rollcall.spring.cloud.gateway.mvc;

import org.jspecify.annotations.NullMarked;
