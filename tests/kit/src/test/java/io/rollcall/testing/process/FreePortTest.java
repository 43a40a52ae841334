package io.rollcall.testing.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("process")
class FreePortTest {
    /** Without reservations, two lists of this size would have about 15 ports in common. */
    private static final int PORTS = 600;

    /** Stands for the tests of another module. */
    static final class OtherJvm {
        public static void main(String[] args) {
            findPorts().forEach(System.out::println);
        }
    }

    private static List<String> findPorts() {
        return Stream.generate(() -> "port " + ServerProcess.freePort())
                .limit(PORTS)
                .toList();
    }

    @Test
    void returnsEachPortOnceAcrossJvms() {
        List<String> ports = findPorts();
        assertThat(ports).doesNotHaveDuplicates();

        List<String> options = Stream.of("java.io.tmpdir", "user.name")
                .map(property -> "-D" + property + "=" + System.getProperty(property))
                .toList();
        try (ChildProcess otherJvm = ChildProcess.start(OtherJvm.class, options)) {
            assertThat(otherJvm.awaitExit()).as("%s", otherJvm.lines()).isZero();
            assertThat(otherJvm.lines()).hasSizeGreaterThanOrEqualTo(PORTS).doesNotContainAnyElementsOf(ports);
        }
    }
}
