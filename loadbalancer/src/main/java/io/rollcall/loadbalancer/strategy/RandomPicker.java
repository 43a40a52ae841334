package io.rollcall.loadbalancer.strategy;

import io.rollcall.model.RequestContext;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A picker that draws at random. Its picks have no side effects, so retries can simply draw again. */
@FunctionalInterface
interface RandomPicker extends Picker {
    /** The maximum number of draws for a retry. After that, the balancer chooses any untried candidate. */
    int MAX = 4;

    @Override
    default @Nullable Candidate pickOther(RequestContext request, Predicate<Candidate> tried) {
        for (int draw = 0; draw < MAX; draw++) {
            Candidate other = pick(request);
            if (!tried.test(other)) {
                return other;
            }
        }
        return null;
    }
}
