package io.rollcall.registry.test;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.test.FaultyRegistry.Mistake;
import java.time.Duration;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.opentest4j.TestAbortedException;

/** Checks that for each typical mistake in a backend, a contract test fails that passes without the mistake. */
@Tag("extended")
@Execution(ExecutionMode.CONCURRENT)
class SeededMistakesTest {
    private static final Duration SHORT_TTL = Duration.ofMillis(600);
    private static final Duration LONG_TTL = Duration.ofHours(1);

    @ParameterizedTest
    @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    void contractRejectsBackendWithMistake(Mistake mistake) {
        Check check = checkFor(mistake);

        check.run(Mistake.NONE);

        assertThatThrownBy(() -> check.run(mistake)).isNotInstanceOf(TestAbortedException.class);
    }

    private static Check checkFor(Mistake mistake) {
        return switch (mistake) {
            case REGISTER_KEEPS_OLD_METADATA -> check(RegistryBackendContract::registeringAgainReplacesTheInstance);
            case RENEW_REVIVES -> check(RegistryBackendContract::renewingUnknownInstanceFailsWithNotFound);
            case RENEW_IGNORES_STATUS -> check(RegistryBackendContract::renewalUpdatesTheStatus);
            case NO_FENCING, DEREGISTER_IS_NOT_FENCED -> check(RegistryBackendContract::olderGenerationIsRejected);
            case CONSTANT_REVISION -> check(RegistryBackendContract::changedServiceSupersedesTheKnownView);
            case MATCHES_PREFIX_OF_NAME -> check(RegistryBackendContract::servicesWithACommonPrefixAreSeparate);
            case DEREGISTER_REMOVES_SIBLINGS, STORES_NAME_IN_LOWER_CASE, TRUNCATES_LONG_VALUES ->
                check(RegistryBackendContract::instancesComeBackUnchangedOrAreRejected);
            case ONE_INVALID_ENTRY_FAILS_ALL -> check(RegistryBackendContract::invalidEntryDoesNotHideOtherInstances);
            case OUTAGE_IS_EMPTY_LIST, OUTAGE_THROWS_RAW_EXCEPTION ->
                check(RegistryBackendContract::requestsFailTransientlyDuringAnOutage);
            case ERROR_STOPS_WATCH_SILENTLY -> check(RegistryBackendContract::watchResumesAfterOneError);
            case ERROR_IS_RETRIED_WITHOUT_BACKOFF ->
                check(RegistryBackendContract::watchResumesWithBackoffAfterRepeatedErrors);
            case WORKS_AFTER_CLOSE -> check(RegistryBackendContract::closedBackendEndsItsWatchesAndRejectsCalls);
            case DEFAULT_TO_STRING -> check(RegistryBackendContract::toStringIsTheSameInEveryProcess);
            case RENEW_DOES_NOT_EXTEND_LEASE ->
                new Check(SHORT_TTL, RegistryBackendContract::renewalsKeepAnInstanceUpBeyondItsTtl);
            case LISTS_EXPIRED, EXPIRED_GENERATION_BLOCKS ->
                new Check(SHORT_TTL, RegistryBackendContract::instanceWhoseLeaseEndsIsNotUp);
            case OUTAGE_BYPASSES_TIMED_VIEWS ->
                new Check(SHORT_TTL, RegistryBackendContract::expiryDuringAnOutageIsNotAnOrdinaryRemoval);
            case NONE -> throw new IllegalArgumentException();
        };
    }

    private static Check check(Consumer<RegistryBackendContract> test) {
        return new Check(LONG_TTL, test);
    }

    private record Check(Duration ttl, Consumer<RegistryBackendContract> test) {
        void run(Mistake mistake) {
            RegistryBackendContract contract = new RegistryBackendContract() {
                @Override
                protected RegistryBackend connect(BackendContext context) {
                    return new FaultyRegistry(mistake, ttl, context);
                }

                @Override
                protected void startOutage() {
                    ((FaultyRegistry) backend()).setReachable(false);
                }

                @Override
                protected void endOutage() {
                    ((FaultyRegistry) backend()).setReachable(true);
                }

                @Override
                protected void addInvalidEntry(String service) {
                    ((FaultyRegistry) backend()).addInvalidEntry(service);
                }

                /** The registry shows each change immediately, so a test that must fail need not wait for a minute. */
                @Override
                Duration awaitTimeout() {
                    return mistake == Mistake.NONE ? super.awaitTimeout() : Duration.ofSeconds(1);
                }
            };
            contract.connect();
            try {
                test.accept(contract);
            } finally {
                contract.disconnect();
            }
        }
    }
}
