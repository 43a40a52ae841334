package io.rollcall.loadbalancer.strategy;

import io.rollcall.model.RequestContext;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A picker that chooses at random. Picks have no side effects, so a retry can simply pick again. */
@FunctionalInterface
interface RandomPicker extends Picker {
    /**
     * How often a retry draws a random candidate. If every draw returns an already tried candidate, the balancer
     * chooses the candidate itself.
     */
    int MAX_DRAWS = 4;

    @Override
    default @Nullable Candidate pickOther(RequestContext request, Predicate<Candidate> tried) {
        for (int draw = 0; draw < MAX_DRAWS; draw++) {
            Candidate candidate = pick(request);
            if (!tried.test(candidate)) {
                return candidate;
            }
        }
        return null;
    }
}
