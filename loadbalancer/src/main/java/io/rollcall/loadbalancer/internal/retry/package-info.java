/** The backoff, the budget and the latencies that clients need for retries and hedges. */
@NullMarked
package io.rollcall.loadbalancer.internal.retry;

import org.jspecify.annotations.NullMarked;
