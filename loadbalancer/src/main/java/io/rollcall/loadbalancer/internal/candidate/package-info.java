/** Holds the state of each instance: call counts, health scores and ejections. Start with {@code TrackedCandidate}. */
@NullMarked
package io.rollcall.loadbalancer.internal.candidate;

import org.jspecify.annotations.NullMarked;
