package io.rollcall.benchmarks.measure;

import io.rollcall.benchmarks.experiment.MeasuredValue;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

@Tag("slow")
class SpringClientCostsTest {
    /** CPU time depends on the machine's load, so this test checks only the memory, the classes and the series. */
    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void memoryClassesAndSeriesStayWithinLimits() throws Exception {
        List<MeasuredValue> values = new SpringClientCosts().run(progress -> {});

        assertThat(values)
                .filteredOn(value -> value.unit().equals("KB"))
                .isNotEmpty()
                .allMatch(MeasuredValue::pass);
        assertThat(values.stream().collect(toMap(MeasuredValue::figure, MeasuredValue::value)))
                .hasEntrySatisfying("cold call, classes loaded", atMost(330))
                .hasEntrySatisfying("RestTemplate, series per service with Rollcall", atMost(40))
                .hasEntrySatisfying("RestTemplate, series after four faults", atMost(76));
    }

    private static Consumer<Double> atMost(double limit) {
        return value -> assertThat(value).isLessThanOrEqualTo(limit);
    }
}
