package io.rollcall.internal.discovery.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.internal.discovery.simulation.CompanionRun.Companion;
import io.rollcall.internal.discovery.simulation.CompanionRun.Observation;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Plays each situation with the primary registry alone, and then with each companion as a second registry and as a
 * fallback. The companion must make nothing worse, except as {@link #documentedCosts} says.
 */
class CompanionRegistryTest {
    private static final String DEFAULT_SITUATIONS = ".*(DEREGISTRATION|STORED_LIST).*";

    enum Aspect {
        LIST,
        NAMES,
        AGE,
        DELAY,
        REQUESTS
    }

    enum Situation {
        IDLE(run -> run.warmUp().observeAfter(180)),
        NEW_INSTANCE(run -> run.warmUp().startInstance(3).observeAfter(1)),
        DEREGISTRATION(run -> run.warmUp().stopInstance(1).observeAfter(0).observeAfter(180)),
        TWO_DEREGISTRATIONS_AT_ONE_ADDRESS(run -> run.warmUp()
                .stopInstance(1)
                .startInstance(1)
                .observeAfter(10)
                .stopInstance(1)
                .observeAfter(0)),
        CRASH(run -> run.warmUp().crashInstance(1).observeAfter(180)),
        OUTAGE(run -> run.warmUp().changePrimary(Cluster::stop).observeAfter(10).observeAfter(180)),
        HANG(run -> run.warmUp().changePrimary(Cluster::hang).observeAfter(10).observeAfter(180)),
        OUTAGE_AFTER_DEREGISTRATION(run -> run.warmUp()
                .stopInstance(1)
                .changePrimary(Cluster::stop)
                .observeAfter(10)
                .observeAfter(180)),
        OUTAGE_AFTER_CRASH(run ->
                run.warmUp().crashInstance(1).changePrimary(Cluster::stop).observeAfter(10)),
        DEREGISTRATION_IN_OUTAGE(run -> run.warmUp()
                .changePrimary(Cluster::stop)
                .waitSeconds(10)
                .stopInstance(1)
                .observeAfter(0)
                .observeAfter(180)),
        RECOVERY(run -> run.warmUp()
                .changePrimary(Cluster::stop)
                .waitSeconds(130)
                .changePrimary(Cluster::recover)
                .observeAfter(60)),
        DATA_LOSS(run -> run.warmUp()
                .changePrimary(primary -> primary.loseData(5_000))
                .observeAfter(10)
                .observeAfter(60)),
        START_WITHOUT_INSTANCES(
                run -> run.stopInstance(1).stopInstance(2).lookUp().observeAfter(0)),
        START_IN_OUTAGE(run -> run.changePrimary(Cluster::stop).lookUp().observeAfter(1)),
        START_IN_HANG(run -> run.changePrimary(Cluster::hang).lookUp().observeAfter(1)),
        FIRST_CALL(run -> run.lookUp().observeAfter(0)),
        STORED_LIST_IN_OUTAGE(run -> run.storeLists()
                .changePrimary(Cluster::stop)
                .lookUp()
                .observeAfter(1)
                .observeAfter(30)),
        STORED_LIST_IN_HANG(run -> run.storeLists()
                .changePrimary(Cluster::hang)
                .lookUp()
                .observeAfter(1)
                .observeAfter(30)),
        OUTDATED_STORED_LIST(run -> run.storeLists().stopInstance(1).lookUp().observeAfter(3));

        private final Consumer<CompanionRun> script;

        Situation(Consumer<CompanionRun> script) {
            this.script = script;
        }
    }

    @TempDir
    Path folder;

    /**
     * Returns the exceptions that docs/registries/README.md#how-two-registries-work-together lists, in the same order.
     */
    private static Set<Aspect> documentedCosts(Situation situation, Companion companion, boolean isFallback) {
        boolean failsLater = companion == Companion.DOWN_LATER || companion == Companion.HANGING_LATER;
        // An unreachable registry's last or stored list stays in use.
        if (situation == Situation.OUTAGE_AFTER_CRASH && failsLater) {
            return Set.of(Aspect.LIST);
        }
        if (!isFallback
                && ((situation == Situation.CRASH && failsLater)
                        || (situation == Situation.OUTDATED_STORED_LIST && companion == Companion.DOWN))) {
            return Set.of(Aspect.LIST, Aspect.AGE);
        }
        // The first lookup of a service without instances waits for the second registry.
        if (situation == Situation.START_WITHOUT_INSTANCES && companion == Companion.HANGING && !isFallback) {
            return Set.of(Aspect.DELAY);
        }
        // A service that only the failed registry lists appears to have no instances.
        if ((situation == Situation.START_IN_OUTAGE || situation == Situation.START_IN_HANG)
                && companion == Companion.EMPTY) {
            return Set.of(Aspect.LIST);
        }
        // The first calls use only the faster registry's instances.
        if (situation == Situation.FIRST_CALL && companion == Companion.STATIC && !isFallback) {
            return Set.of(Aspect.LIST);
        }
        return Set.of();
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_ANY, names = DEFAULT_SITUATIONS)
    void companionMakesNothingWorse(Situation situation) {
        assertOnlyDocumentedCosts(situation);
    }

    @ParameterizedTest
    @Tag("extended")
    @EnumSource(mode = EnumSource.Mode.MATCH_NONE, names = DEFAULT_SITUATIONS)
    void companionMakesNothingWorseInMoreSituations(Situation situation) {
        assertOnlyDocumentedCosts(situation);
    }

    private void assertOnlyDocumentedCosts(Situation situation) {
        CompanionRun baseline = play(situation, Companion.NONE, false);
        List<String> surprises = new ArrayList<>();

        for (Companion companion : EnumSet.complementOf(EnumSet.of(Companion.NONE))) {
            for (boolean isFallback : List.of(false, true)) {
                CompanionRun run = play(situation, companion, isFallback);
                Set<Aspect> costs = findCosts(run, baseline);
                if (!costs.equals(documentedCosts(situation, companion, isFallback))) {
                    surprises.add(
                            companion + (isFallback ? " fallback" : " registry") + " costs " + costs + ": " + run);
                }
            }
        }

        assertThat(surprises)
                .as("%s, with the primary registry alone: %s", situation, baseline)
                .isEmpty();
    }

    @Test
    void crashedProcessInDeadRegistryDoesNotKeepAddressOfItsSuccessorUp() {
        CompanionRun result = new CompanionRun(Companion.DOWN_LATER, false, folder)
                .play(run -> run.warmUp()
                        .crashInstance(1)
                        .startInstance(1)
                        .waitSeconds(360)
                        .stopInstance(1)
                        .observeAfter(180));

        assertThat(result.observations.get(1).mistakes())
                .as("only a last resort")
                .containsExactly("lists i1 as DRAINING");
    }

    private CompanionRun play(Situation situation, Companion companion, boolean isFallback) {
        return new CompanionRun(companion, isFallback, folder.resolve(companion + "-" + isFallback))
                .play(situation.script);
    }

    private static Set<Aspect> findCosts(CompanionRun run, CompanionRun baseline) {
        Set<Aspect> costs = EnumSet.noneOf(Aspect.class);
        for (int i = 0; i < run.observations.size(); i++) {
            Observation observation = run.observations.get(i);
            Observation reference = baseline.observations.get(i);
            boolean hasRelapsed =
                    i > 0 && !run.observations.get(i - 1).mistakes().containsAll(observation.mistakes());
            if (hasRelapsed
                    && reference
                            .mistakes()
                            .equals(baseline.observations.get(i - 1).mistakes())) {
                costs.add(Aspect.LIST); // For example, an instance that had left is back.
            }
            if (!reference.mistakes().containsAll(observation.mistakes())) {
                costs.add(Aspect.LIST);
            }
            if (!observation.names().containsAll(reference.names())) {
                costs.add(Aspect.NAMES);
            }
            if (observation.isStale() != reference.isStale()) {
                costs.add(Aspect.AGE);
            }
        }
        // The margins allow for jitter, and for the early fetch that a fallback's first list causes.
        if (run.lookupMillis > baseline.lookupMillis + 100) {
            costs.add(Aspect.DELAY);
        }
        if (run.primary.fetches > baseline.primary.fetches * 1.25 + 2) {
            costs.add(Aspect.REQUESTS);
        }
        return costs;
    }
}
