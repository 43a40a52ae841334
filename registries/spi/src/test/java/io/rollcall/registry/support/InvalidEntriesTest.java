package io.rollcall.registry.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.model.InvalidEntry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class InvalidEntriesTest {
    private final Map<String, Integer> reports = new HashMap<>();
    private final InvalidEntries entries = new InvalidEntries("test", reports::put);

    @Test
    void parserFailureDropsOnlyOneEntry() {
        InvalidEntries.Entries<Integer> result =
                entries.read("orders", List.of("1", "x", "3"), InvalidEntriesTest::parse, Function.identity());

        assertThat(result.valid()).containsExactly(1, 3);
        assertThat(result.invalid())
                .containsExactly(
                        new InvalidEntry("x", "entry: cannot be read: java.lang.IllegalStateException: on purpose"));
        assertThat(reports).containsExactly(Map.entry("orders", 1));
    }

    private static Integer parse(String text) {
        if (text.equals("x")) {
            throw new IllegalStateException("on purpose");
        }
        return Integer.valueOf(text);
    }
}
