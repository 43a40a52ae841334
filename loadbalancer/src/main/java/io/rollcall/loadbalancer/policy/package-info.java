/** Defines the immutable settings for calls to a service. Start with {@code ServicePolicy}. */
@NullMarked
package io.rollcall.loadbalancer.policy;

import org.jspecify.annotations.NullMarked;
