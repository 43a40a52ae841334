/** Defines immutable routes, which send matching requests to subsets of instances. Start with {@code Route}. */
@NullMarked
package io.rollcall.loadbalancer.route;

import org.jspecify.annotations.NullMarked;
