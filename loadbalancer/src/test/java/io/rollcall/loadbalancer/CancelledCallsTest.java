package io.rollcall.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.model.Outcome;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests applications that enforce their time limit by cancelling calls. Two timeouts eject an instance. */
class CancelledCallsTest {
    private SimulatedService service = new SimulatedService(3, "round-robin");

    @ParameterizedTest
    @ValueSource(strings = {"least-request", "peak-ewma", "round-robin", "ring-hash"})
    void avoidsInstanceThatHangs(String strategy) {
        service = createServiceThatCancelsAfterOneSecond(strategy);
        service.serviceTime = instance -> 0.4;
        service.sendTraffic(5, 20);

        service.status = instance -> instance == 0 ? SimulatedService.HANGS : 200;

        assertThat(service.sendTraffic(5, 300).shareOf(0)).isLessThan(0.03);
    }

    @ParameterizedTest
    @ValueSource(strings = {"least-request", "peak-ewma", "round-robin", "ring-hash"})
    void ejectsNothingIfSomeRequestsAreTooSlowOnEveryInstance(String strategy) {
        service = createServiceThatCancelsAfterOneSecond(strategy);
        service.serviceTime = instance -> service.random.nextDouble() < 0.1 ? 3 : 0.02;

        service.sendTraffic(5, 1_000);

        assertThat(service.ejections).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"least-request", "round-robin", "ring-hash"})
    void keepsSharesIfNoInstanceResponds(String strategy) {
        service = createServiceThatCancelsAfterOneSecond(strategy);
        service.sendTraffic(5, 20);

        service.status = instance -> SimulatedService.HANGS;
        service.sendTraffic(5, 60);
        SimulatedService.Traffic traffic = service.sendTraffic(5, 300);

        assertThat(List.of(0, 1, 2))
                .allSatisfy(instance -> assertThat(traffic.shareOf(instance)).isBetween(0.2, 0.47));
    }

    @Test
    void doesNotCountAbandonedCallAsLate() {
        for (int i = 0; i < 20; i++) {
            Selection call = service.startCall(0);
            service.advanceTime(1);
            call.abandon();
            call.close();
        }

        assertThat(service.ejections).isEmpty();
    }

    @Test
    void countsSixthLateCallAsTimeout() {
        service.call(0, 6, 0.51, Outcome.CANCELLED);
        assertThat(service.ejections).isEmpty();

        service.call(0, 1, 0.51, Outcome.CANCELLED);
        assertThat(service.ejections).hasSize(1);
    }

    @Test
    void ignoresCallsCancelledWithinHalfASecond() {
        service.call(0, 50, 0.5, Outcome.CANCELLED);

        assertThat(service.ejections).isEmpty();
    }

    @Test
    void ignoresCallsCancelledWithinUsualLatency() {
        service.serviceTime = instance -> 2;
        service.sendTraffic(10, 20);
        service.advanceTime(120); // The usual latency also applies after an idle period.

        service.call(0, 50, 1.9, Outcome.CANCELLED);
        assertThat(service.ejections).isEmpty();

        service.call(0, 7, 2.1, Outcome.CANCELLED);
        assertThat(service.ejections).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"SUCCESS", "CLIENT_ERROR", "OVERLOADED", "SERVER_ERROR", "GATEWAY_ERROR"})
    void restartsCountAfterAnyResponse(Outcome response) {
        service.call(0, 5, 1, Outcome.CANCELLED);
        service.startCall(0).responded(response);

        service.call(0, 5, 1, Outcome.CANCELLED);

        assertThat(service.explanation()).doesNotContain("failed");
    }

    @Test
    void continuesCountAfterTimeout() {
        service.call(0, 5, 1, Outcome.CANCELLED);
        service.call(0, 1, 1, Outcome.TIMEOUT);

        service.call(0, 1, 1, Outcome.CANCELLED);

        assertThat(service.ejections).hasSize(1);
    }

    @Test
    void ignoresCallsSentBeforeLastResponse() {
        List<Selection> polls = startCalls(20);
        service.call(0, 1, 1, Outcome.SUCCESS);

        cancelCalls(polls, 1);

        assertThat(service.ejections).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"0.149, 0", "0.15, 1"})
    void countsCallsCancelledWithin150MillisecondsAsOne(double gapSeconds, int ejections) {
        List<Selection> calls = startCalls(8);
        service.advanceTime(1);

        cancelCalls(calls, gapSeconds);

        assertThat(service.ejections).hasSize(ejections);
    }

    @Test
    void ignoresCallsThatAreStillWaiting() {
        startCalls(50);

        service.advanceTime(600);

        assertThat(service.ejections).isEmpty();
    }

    @Test
    void ignoresCancelledRetriesAndHedges() {
        for (int i = 0; i < 20; i++) {
            Selection first = service.startCall(0);
            Selection second = first.again();
            first.complete(Outcome.CANCELLED);
            cancelCalls(List.of(second), 1);
        }

        assertThat(service.ejections).isEmpty();
    }

    @Test
    void timesEveryCallAfterCancellationUntilInstanceResponds() {
        service.call(0, 1, 0.02, Outcome.SUCCESS);
        assertThat(service.startCall(0)).isNotInstanceOf(Selection.Timed.class);

        service.call(0, 1, 1, Outcome.CANCELLED);
        assertThat(service.startCall(0)).isInstanceOf(Selection.Timed.class);

        service.call(0, 1, 0.02, Outcome.SUCCESS);
        assertThat(service.startCall(0)).isNotInstanceOf(Selection.Timed.class);
    }

    @Test
    void avoidsInstanceWhoseSlowCallsAreCancelledBeforeTheyAreLate() {
        service = new SimulatedService(3, "least-request");
        service.timeLimit = 0.3;
        service.timeLimitOutcome = Outcome.CANCELLED;
        service.sendTraffic(10, 20);

        service.status = instance -> instance == 0 ? SimulatedService.HANGS : 200;

        assertThat(service.sendTraffic(10, 200).shareOf(0)).isLessThan(0.05);
        assertThat(service.ejections).isEmpty();
    }

    @Test
    void keepsAvoidingBrokenInstanceIfClientsAbandonLongPolls() {
        service = createServiceThatCancelsAfterOneSecond("least-request");
        service.serviceTime = instance -> service.random.nextDouble() < 0.8 ? 30 : 0.02;
        service.sendTraffic(25, 60);

        service.status = instance -> instance == 0 ? 500 : 200;

        assertThat(service.sendTraffic(25, 200).shareOf(0)).isLessThan(0.02);
    }

    private static SimulatedService createServiceThatCancelsAfterOneSecond(String strategy) {
        SimulatedService service = new SimulatedService(3, strategy);
        service.timeLimit = 1;
        service.timeLimitOutcome = Outcome.CANCELLED;
        return service;
    }

    private List<Selection> startCalls(int calls) {
        return Stream.generate(() -> service.startCall(0)).limit(calls).toList();
    }

    private void cancelCalls(List<Selection> calls, double gapSeconds) {
        for (Selection call : calls) {
            service.advanceTime(gapSeconds);
            call.complete(Outcome.CANCELLED);
        }
    }
}
