package io.rollcall.loadbalancer.strategy;

import io.rollcall.model.Experimental;
import io.rollcall.model.RequestContext;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Picks one candidate for each call. Implementations must be thread-safe, and must neither lock nor allocate.
 *
 * @since 0.1
 */
@FunctionalInterface
public interface Picker {

    /**
     * Picks a candidate for {@code request}. The result must be one of the objects that were passed to
     * {@link Strategy#compile}. Any other result fails the call with an {@link IllegalStateException}.
     */
    Candidate pick(RequestContext request);

    /**
     * Returns the candidate that {@link #pick} would return next, for use in explanations. The default implementation
     * calls {@code pick}. Override this method if {@code pick} changes state, such as a round-robin position.
     */
    @Experimental
    default Candidate peek(RequestContext request) {
        return pick(request);
    }

    /**
     * Picks a candidate for a retry, or returns null to let the balancer choose any untried candidate. The default
     * implementation returns null.
     *
     * <p>Do not advance a round-robin position in this method. If retries advanced the position, every call could end
     * up starting at the same failing instance. A hashing strategy should derive the candidate from the key, so that
     * all retries for one key go to the same instance.
     *
     * @param tried matches the candidates that must not be returned
     */
    @Experimental
    default @Nullable Candidate pickOther(RequestContext request, Predicate<Candidate> tried) {
        return null;
    }
}
