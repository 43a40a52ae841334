/** Compiles a snapshot and a policy into an immutable plan for lock-free picks. Start with {@code PlanCompiler}. */
@NullMarked
package io.rollcall.loadbalancer.internal.plan;

import org.jspecify.annotations.NullMarked;
