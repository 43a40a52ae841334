package io.rollcall.loadbalancer;

import io.rollcall.model.ServiceInstance;
import io.rollcall.model.UnconfirmedInstances;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Describes which instance a request would go to, and why. An explanation is available as {@link #toString() text} and
 * as {@link #toJson() JSON}. This record is immutable and thread-safe.
 *
 * @param service the name of the service
 * @param revision the revision of the snapshot
 * @param source how the snapshot was received, such as {@code push}, {@code pull} or {@code poll}
 * @param age the time since the snapshot was received or confirmed
 * @param instances the number of instances in the snapshot
 * @param unconfirmed the instances from which the registry has no recent heartbeat
 * @param stages an unmodifiable list of the filter stages, in the order in which they were applied
 * @param strategy the name of the strategy
 * @param candidates an unmodifiable list of the remaining candidates and their statistics
 * @param choice the instance that would be picked now, or null if no instance is eligible
 * @since 0.1
 */
public record Explanation(
        String service,
        long revision,
        String source,
        Duration age,
        int instances,
        UnconfirmedInstances unconfirmed,
        List<Stage> stages,
        String strategy,
        List<CandidateStats> candidates,
        @Nullable ServiceInstance choice) {
    /** Creates an explanation with unmodifiable copies of the lists. */
    public Explanation {
        stages = List.copyOf(stages);
        candidates = List.copyOf(candidates);
    }

    /** Returns this explanation as a JSON object. */
    public String toJson() {
        return ExplanationJson.of(this);
    }

    /** Returns this explanation as human-readable text, with one line per stage. */
    @Override
    public String toString() {
        return ExplanationText.of(this);
    }

    /**
     * A filter stage that instances must pass to receive the request.
     *
     * @param name a description of the stage's condition
     * @param instancesIn the number of instances before this stage
     * @param instancesOut the number of instances after this stage
     * @param exclusions the excluded instances and the reasons for their exclusion. An instance that a later stage adds
     *     as a standby is not listed.
     * @since 0.1
     */
    public record Stage(String name, int instancesIn, int instancesOut, List<Exclusion> exclusions) {

        public Stage {
            exclusions = List.copyOf(exclusions);
        }
    }

    /**
     * An instance that a stage excluded.
     *
     * @param instance the id of the instance
     * @param reason the reason for the exclusion
     * @since 0.1
     */
    public record Exclusion(String instance, String reason) {}

    /**
     * The statistics of a candidate that the strategy can pick.
     *
     * @param instance the id of the instance
     * @param weight the current effective weight of the instance
     * @param stats the strategy's description of the instance, such as {@code 2 in flight}
     * @since 0.1
     */
    public record CandidateStats(String instance, double weight, String stats) {}
}
