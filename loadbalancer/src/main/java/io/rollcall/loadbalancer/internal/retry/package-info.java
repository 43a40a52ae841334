/** The backoff, the budget, the throttle and the latencies that clients need for retries and hedges. */
@NullMarked
package io.rollcall.loadbalancer.internal.retry;

import org.jspecify.annotations.NullMarked;
