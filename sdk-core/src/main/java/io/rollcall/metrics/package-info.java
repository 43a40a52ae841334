/**
 * Optional Micrometer integration. Use {@link io.rollcall.metrics.RollcallMetrics} for metrics and
 * {@link io.rollcall.metrics.RollcallObservations} for traces.
 */
@NullMarked
package io.rollcall.metrics;

import org.jspecify.annotations.NullMarked;
