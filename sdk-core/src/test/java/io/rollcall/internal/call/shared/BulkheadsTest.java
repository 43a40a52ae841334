package io.rollcall.internal.call.shared;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.internal.call.shared.Bulkheads.Async;
import io.rollcall.loadbalancer.policy.Bulkhead;
import io.rollcall.testing.VirtualScheduler;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BulkheadsTest {
    private static final Bulkhead DEFAULTS = Bulkhead.defaults();

    private final VirtualScheduler time = new VirtualScheduler();
    private final Bulkheads bulkheads = new Bulkheads(time);

    @Test
    void admitsQueuedCallsInOrder() {
        Bulkhead singlePermit = DEFAULTS.toBuilder().maxConcurrentCalls(1).build();
        Bulkheads.Ticket first = bulkheads.enter("users", singlePermit);
        Bulkheads.Ticket cancelledTicket = bulkheads.enter("users", singlePermit);
        Bulkheads.Ticket second = bulkheads.enter("users", singlePermit);
        Bulkheads.Ticket third = bulkheads.enter("users", singlePermit);

        cancelledTicket.close();
        assertThat(second.isAdmitted()).isFalse();
        first.close();
        first.close();

        assertThat(Stream.of(cancelledTicket, second, third).map(Bulkheads.Ticket::isAdmitted))
                .containsExactly(false, true, false);
        assertThat(bulkheads.runningCalls("users")).isOne();
        assertThat(bulkheads.queuedCalls("users")).isOne();
    }

    @Test
    void rejectsCallWhenQueueIsFull() {
        Bulkhead bulkhead =
                DEFAULTS.toBuilder().maxConcurrentCalls(1).maxQueuedCalls(1).build();

        assertThat(Stream.generate(() -> bulkheads.enter("users", bulkhead).isRejected())
                        .limit(3))
                .containsExactly(false, false, true);
    }

    @Test
    void blockingCallsHaveNoDefaultLimit() {
        assertThat(Stream.generate(() -> bulkheads.enter("users", DEFAULTS)).limit(20_000))
                .allMatch(Bulkheads.Ticket::isAdmitted);
    }

    @Test
    void defaultRejectsOnlyWhileLongQueueIsStuck() {
        List<Bulkheads.Ticket> batch = enterAsyncCalls("users", 100_000);
        assertThat(batch).noneMatch(Bulkheads.Ticket::isRejected);

        time.advance(Bulkheads.STUCK_QUEUE_TIMEOUT);
        assertThat(enterAsyncCalls("users", 1).get(0).isRejected()).isTrue();

        batch.get(0).close();
        assertThat(enterAsyncCalls("users", 1).get(0).isRejected()).isFalse();
    }

    @Test
    void shortQueueNeverRejectsByDefault() {
        enterAsyncCalls("users", Bulkheads.MAX_ASYNC_CALLS + Bulkheads.LONG_QUEUE_SIZE - 1);
        time.advance(Duration.ofHours(1));

        assertThat(enterAsyncCalls("users", 2))
                .map(Bulkheads.Ticket::isRejected)
                .containsExactly(false, true);
    }

    @Test
    void healthyServiceKeepsFewCallsWhenOthersHoldAllThreads() {
        Stream.of("a", "b", "c", "d", "e").forEach(service -> enterAsyncCalls(service, 2_000));

        enterAsyncCalls("healthy", 100);

        assertThat(bulkheads.runningCalls("a")).isEqualTo(Bulkheads.MAX_ASYNC_CALLS);
        assertThat(bulkheads.runningCalls("healthy")).isEqualTo(Bulkheads.GUARANTEED_CALLS);
    }

    @Test
    void servicesTakeTurnsForFreeThreads() {
        List<Bulkheads.Ticket> first = enterAsyncCalls("a", 2_000);
        Stream.of("b", "c", "d").forEach(service -> enterAsyncCalls(service, 1_024));
        Stream.of("e", "f").forEach(service -> enterAsyncCalls(service, 100));

        first.subList(0, 2 * Bulkheads.GUARANTEED_CALLS + 30).forEach(Bulkheads.Ticket::close);

        assertThat(Stream.of("e", "f").map(bulkheads::runningCalls)).containsOnly(Bulkheads.GUARANTEED_CALLS + 10);
    }

    @Test
    void virtualThreadsRunTenThousandCallsOfEachService() {
        for (String service : List.of("a", "b")) {
            assertThat(Stream.generate(() -> bulkheads.enterWithThread(service, DEFAULTS, Async.UNTIMED_VIRTUAL_THREAD))
                            .limit(10_000))
                    .allMatch(Bulkheads.Ticket::isAdmitted);
        }
    }

    @Test
    void timedCallsOnVirtualThreadsHaveUsualLimitAndDoNotWaitForLongPolls() {
        for (int i = 0; i < 1_500; i++) {
            bulkheads.enterWithThread("a", DEFAULTS, Async.UNTIMED_VIRTUAL_THREAD);
        }

        assertThat(Stream.generate(() -> bulkheads.enterWithThread("a", DEFAULTS, Async.VIRTUAL_THREAD))
                        .limit(1_100)
                        .filter(Bulkheads.Ticket::isAdmitted))
                .hasSize(1_024);
        assertThat(bulkheads.runningCalls("a")).isEqualTo(1_500 + 1_024);
    }

    @Test
    void onlyNestedBlockingCallsToSameServiceShareAPermit() {
        Bulkhead singlePermit =
                DEFAULTS.toBuilder().maxConcurrentCalls(1).maxQueuedCalls(0).build();
        Stream.of("a", "b", "c").forEach(service -> bulkheads.enter(service, singlePermit));

        try (Bulkheads.Scope outer = bulkheads.sharePermit("a", singlePermit);
                Bulkheads.Scope inner = bulkheads.sharePermit("b", singlePermit)) {
            bulkheads.sharePermit("c", singlePermit).close();
            assertThat(bulkheads.enterBlocking("a", singlePermit).isAdmitted()).isTrue();
            assertThat(bulkheads.enterBlocking("c", singlePermit).isRejected()).isTrue();
            assertThat(bulkheads.enter("a", singlePermit).isRejected()).isTrue();
        }

        assertThat(bulkheads.enterBlocking("a", singlePermit).isRejected()).isTrue();
    }

    private List<Bulkheads.Ticket> enterAsyncCalls(String service, int calls) {
        return Stream.generate(() -> bulkheads.enterWithThread(service, DEFAULTS, Async.PLATFORM_THREAD))
                .limit(calls)
                .toList();
    }
}
