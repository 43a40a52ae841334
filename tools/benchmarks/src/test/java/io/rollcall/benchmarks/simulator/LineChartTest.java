package io.rollcall.benchmarks.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LineChartTest {
    @ParameterizedTest
    @CsvSource({"1, 0", "4, 0 1 2 3", "60, 0 10 20 30 40 50", "301, 0 50 100 150 200 250 300"})
    void labelsXAxisWithRoundNumbers(int values, String ticks) {
        String svg = LineChart.render("title", "seconds", Map.of("line", Collections.nCopies(values, 1.0)));

        assertThat(Pattern.compile("middle\">(\\d+)<").matcher(svg).results().map(tick -> tick.group(1)))
                .containsExactly(ticks.split(" "));
    }
}
