package io.rollcall.benchmarks.measure;

import io.rollcall.benchmarks.experiment.MeasuredValue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import static org.assertj.core.api.Assertions.assertThat;

@Tag("slow")
class SpringClientCostsTest {
    /** CPU time depends on the machine's load, so this test checks only the memory. */
    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void allocationAndHeapStayWithinLimits() throws Exception {
        assertThat(new SpringClientCosts().run(progress -> {}))
                .filteredOn(value -> value.unit().equals("KB"))
                .isNotEmpty()
                .allMatch(MeasuredValue::pass);
    }
}
