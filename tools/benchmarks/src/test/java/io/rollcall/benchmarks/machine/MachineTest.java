package io.rollcall.benchmarks.machine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MachineTest {

    @Test
    void describesJdkAndLoad() {
        assertThat(Machine.startMonitoring().describe())
                .startsWith("machine: " + Runtime.getRuntime().availableProcessors() + " × ")
                .contains(System.getProperty("java.vm.version"), "load ", "hypervisor");
    }

    @Test
    void reportsCpuTimeOfOtherProcesses() {
        CpuTime start = new CpuTime(1_000, 500, 10, 100);

        assertThat(new CpuTime(1_200, 650, 20, 190).describeSince(start))
                .isEqualTo("5.0% of the CPU time was stolen by the hypervisor, 30% went to other processes");
    }
}
