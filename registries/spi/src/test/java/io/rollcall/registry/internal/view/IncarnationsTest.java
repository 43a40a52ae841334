package io.rollcall.registry.internal.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.registry.ServiceView;
import org.junit.jupiter.api.Test;

class IncarnationsTest {
    private final Incarnations incarnations = new Incarnations();

    private String recordIndex(long index, boolean consistent) {
        return String.valueOf(incarnations.incarnation("s", index, incarnations.of("s"), consistent));
    }

    @Test
    void higherIndexKeepsIncarnation() {
        assertThat(recordIndex(1, false)).isEqualTo("0");
        assertThat(recordIndex(5, false)).isEqualTo("0");
        assertThat(recordIndex(5, false)).isEqualTo("0");
    }

    @Test
    void lowerIndexNeedsConfirmationByConsistentRead() {
        recordIndex(5, false);

        assertThat(recordIndex(4, false)).isEqualTo("null");
        assertThat(recordIndex(5, true)).isEqualTo("0");
        assertThat(recordIndex(4, true)).isEqualTo("1");
        assertThat(recordIndex(9, false)).isEqualTo("1");
        assertThat(recordIndex(3, true)).isEqualTo("2");
    }

    @Test
    void concurrentDetectionsStartOneIncarnation() {
        recordIndex(500, false);
        Incarnations.HighestIndex baseline = incarnations.of("s");

        assertThat(incarnations.incarnation("s", 12, baseline, true)).isEqualTo("1");
        assertThat(incarnations.incarnation("s", 13, baseline, true)).isEqualTo("1");
    }

    @Test
    void overtakenConsistentResponseKeepsIncarnation() {
        recordIndex(100, false);
        Incarnations.HighestIndex baseline = incarnations.of("s");
        recordIndex(105, false);

        assertThat(incarnations.incarnation("s", 103, baseline, true)).isEqualTo("0");
        assertThat(incarnations.of("s").index()).isEqualTo(105);
    }

    @Test
    void lateResponseDoesNotRaiseIndexOfNewIncarnation() {
        recordIndex(500, false);
        Incarnations.HighestIndex baseline = incarnations.of("s");
        recordIndex(12, true);

        assertThat(incarnations.incarnation("s", 600, baseline, false)).isEqualTo("0");
        assertThat(incarnations.of("s").index()).isEqualTo(12);
    }

    @Test
    void learnsFromViewsOfAnotherAgent() {
        incarnations.of(
                "s", ServiceView.builder("s").incarnation("2").revision(40).build());
        assertThat(recordIndex(41, false)).isEqualTo("2");

        incarnations.of(
                "s", ServiceView.builder("s").incarnation("1").revision(900).build());
        assertThat(recordIndex(42, false)).isEqualTo("2");

        incarnations.of(
                "s", ServiceView.builder("s").incarnation("2").revision(60).build());
        assertThat(recordIndex(50, false)).isEqualTo("null");
    }

    @Test
    void isBounded() {
        incarnations.incarnation("first", 7, incarnations.of("first"), false);
        for (int i = 0; i < 10_000; i++) {
            incarnations.incarnation("s" + i, 7, incarnations.of("s" + i), false);
        }

        assertThat(incarnations.of("first").index()).isZero();
        assertThat(incarnations.of("s9999").index()).isEqualTo(7);
    }
}
