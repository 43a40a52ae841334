package io.rollcall.loadbalancer.event;

import io.rollcall.model.Experimental;
import org.jspecify.annotations.Nullable;

/**
 * Signals that a strategy has failed and a fallback has taken over, or that the strategy has recovered.
 *
 * @param service the name of the service
 * @param strategy the name of the strategy
 * @param failure a description of the failure and the fallback, or null if the strategy has recovered
 * @since 0.1
 */
@Experimental
public record StrategyFailureEvent(
        String service, String strategy, @Nullable String failure) {}
