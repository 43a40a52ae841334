package io.rollcall.benchmarks.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.benchmarks.Commands;
import io.rollcall.benchmarks.Commands.Ended;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openjdk.jmh.annotations.Benchmark;

class CatalogueTest {
    private static final List<Catalogue> ALL = Stream.of(true, false)
            .flatMap(quick -> Stream.of(Catalogue.picks(quick), Catalogue.peers(quick)))
            .toList();

    @Test
    void everyCaseIsABenchmarkThatExists() {
        assertThat(ALL)
                .flatMap(Catalogue::cases)
                .allSatisfy(each -> assertThat(Arrays.stream(each.type().getMethods())
                                .filter(method -> method.isAnnotationPresent(Benchmark.class))
                                .map(java.lang.reflect.Method::getName))
                        .contains(each.method()));
    }

    @Test
    void everyBaselineIsMeasuredInTheSameRun() {
        assertThat(ALL)
                .allSatisfy(catalogue -> assertThat(catalogue.cases())
                        .allSatisfy(each -> assertThat(catalogue.cases().stream()
                                        .filter(other -> other.isBaselineOf(each))
                                        .map(Case::name))
                                .containsExactlyInAnyOrderElementsOf(each.baselines())));
    }

    @Test
    void selectingCaseIncludesBaselinesAndRunsThemFirst() {
        assertThat(Catalogue.picks(true)
                        .named(List.of("select/least-request", "choose/maglev"))
                        .cases())
                .extracting(Case::name)
                .containsExactly(
                        "baseline/ewma-call",
                        "select/least-request",
                        "baseline/hash-table",
                        "choose/maglev",
                        "choose/maglev-bounded");
    }

    @Test
    @Tag("process")
    void printsCaseNextToBaseline() {
        Ended ended = Commands.run("bench", "--quick", "--json", "select/round-robin");

        assertThat(ended.code()).as(ended.err()).isZero();
        assertThat(ended.lastLine()).contains("\"baseline\":\"baseline/array-counter-call\",\"ratio\":");
    }

    @Test
    void rejectsUnknownNameAndListsValidNames() {
        Ended ended = Commands.run("bench", "--quick", "chose");

        assertThat(ended.code()).isEqualTo(2);
        assertThat(ended.err()).contains("NAME: [chose]").contains("choose/round-robin");
    }
}
