package io.rollcall.mock.internal.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.clock.VirtualClock;
import io.rollcall.mock.request.Operation;
import io.rollcall.mock.request.RegistryRequest;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RequestJournalTest {
    private static final long MAX_BYTES = 8 * 1024 * 1024;
    /** The minimum size of a short string and its array on any JVM. */
    private static final long STRING_BYTES = 48;

    @Test
    @Tag("extended")
    void shortNamesAreBoundedToo() {
        RequestJournal journal = new RequestJournal(VirtualClock.create(), 10_000);
        List<String> names = IntStream.range(0, 1_024).mapToObj(i -> "s" + i).toList();

        for (int i = 0; i < 10_000; i++) {
            journal.recordRequest(new RegistryRequest(Operation.EVENTS, names, List.of(), "127.0.0.1"));
        }

        assertThat(journal.requests()).isNotEmpty();
        assertThat(journal.requests().size() * names.size() * STRING_BYTES).isLessThanOrEqualTo(MAX_BYTES);
    }
}
