/** Defines the immutable model of services, instances and requests. Start with {@code ServiceInstance}. */
@NullMarked
package io.rollcall.model;

import org.jspecify.annotations.NullMarked;
