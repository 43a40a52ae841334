package io.rollcall.registry.internal.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.registry.ServiceView;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("F20")
class IncarnationsTest {
    private final Incarnations incarnations = new Incarnations();

    private String told(long index, boolean consistent) {
        return String.valueOf(incarnations.incarnation("s", index, incarnations.of("s"), consistent));
    }

    @Test
    void higherIndexKeepsIncarnation() {
        assertThat(told(1, false)).isEqualTo("0");
        assertThat(told(5, false)).isEqualTo("0");
        assertThat(told(5, false)).isEqualTo("0");
    }

    @Test
    void lowerIndexNeedsConfirmationByConsistentRead() {
        told(5, false);

        assertThat(told(4, false)).isEqualTo("null");
        assertThat(told(5, true)).isEqualTo("0");
        assertThat(told(4, true)).isEqualTo("1");
        assertThat(told(9, false)).isEqualTo("1");
        assertThat(told(3, true)).isEqualTo("2");
    }

    @Test
    void concurrentDetectionsStartOneIncarnation() {
        told(500, false);
        Incarnations.HighestIndex before = incarnations.of("s");

        assertThat(incarnations.incarnation("s", 12, before, true)).isEqualTo("1");
        assertThat(incarnations.incarnation("s", 13, before, true)).isEqualTo("1");
    }

    @Test
    void overtakenConsistentResponseKeepsIncarnation() {
        told(100, false);
        Incarnations.HighestIndex before = incarnations.of("s");
        told(105, false);

        assertThat(incarnations.incarnation("s", 103, before, true)).isEqualTo("0");
        assertThat(incarnations.of("s").index()).isEqualTo(105);
    }

    @Test
    void lateResponseDoesNotRaiseIndexOfNewIncarnation() {
        told(500, false);
        Incarnations.HighestIndex before = incarnations.of("s");
        told(12, true);

        assertThat(incarnations.incarnation("s", 600, before, false)).isEqualTo("0");
        assertThat(incarnations.of("s").index()).isEqualTo(12);
    }

    @Test
    void learnsFromViewsOfAnotherAgent() {
        incarnations.of(
                "s", ServiceView.builder("s").incarnation("2").revision(40).build());
        assertThat(told(41, false)).isEqualTo("2");

        incarnations.of(
                "s", ServiceView.builder("s").incarnation("1").revision(900).build());
        assertThat(told(42, false)).isEqualTo("2");

        incarnations.of(
                "s", ServiceView.builder("s").incarnation("2").revision(60).build());
        assertThat(told(50, false)).isEqualTo("null");
    }

    @Test
    @Tag("F29")
    void isBounded() {
        incarnations.incarnation("first", 7, incarnations.of("first"), false);
        for (int i = 0; i < 10_000; i++) {
            incarnations.incarnation("s" + i, 7, incarnations.of("s" + i), false);
        }

        assertThat(incarnations.of("first").index()).isZero();
        assertThat(incarnations.of("s9999").index()).isEqualTo(7);
    }
}
