package io.rollcall.benchmarks.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.benchmarks.Commands;
import io.rollcall.benchmarks.Commands.CommandResult;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openjdk.jmh.annotations.Benchmark;

class CatalogueTest {
    private static final List<Catalogue> CATALOGUES = Stream.of(true, false)
            .flatMap(quickRun -> Stream.of(Catalogue.picks(quickRun), Catalogue.peers(quickRun)))
            .toList();

    @Test
    void everyCaseNamesExistingBenchmark() {
        assertThat(CATALOGUES)
                .flatMap(Catalogue::cases)
                .allSatisfy(benchmark -> assertThat(
                                Arrays.stream(benchmark.type().getMethods())
                                        .filter(method -> method.isAnnotationPresent(Benchmark.class))
                                        .map(java.lang.reflect.Method::getName))
                        .contains(benchmark.method()));
    }

    @Test
    void everyBaselineIsMeasuredInTheSameRun() {
        assertThat(CATALOGUES)
                .allSatisfy(catalogue -> assertThat(catalogue.cases())
                        .allSatisfy(benchmark -> assertThat(catalogue.cases().stream()
                                        .filter(other -> other.isBaselineOf(benchmark))
                                        .map(Case::name))
                                .containsExactlyInAnyOrderElementsOf(benchmark.baselines())));
    }

    @Test
    void selectingCaseIncludesBaselinesAndRunsThemFirst() {
        assertThat(Catalogue.picks(true)
                        .filterByName(List.of("select/least-request", "choose/maglev"))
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
        CommandResult result = Commands.run("bench", "--quick", "--json", "select/round-robin");

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.lastLine()).contains("\"baseline\":\"baseline/array-counter-call\",\"ratio\":");
    }

    @Test
    void rejectsUnknownNameAndListsValidNames() {
        CommandResult result = Commands.run("bench", "--quick", "chose");

        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err()).contains("NAME: [chose]").contains("choose/round-robin");
    }
}
