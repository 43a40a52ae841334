/**
 * Auto-configuration for Rollcall's Micrometer meters and observations. Start with
 * {@code RollcallMetricsAutoConfiguration}.
 */
@NullMarked
package io.rollcall.spring.metrics;

import org.jspecify.annotations.NullMarked;
