package io.rollcall.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.time.TimeSource;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;

class ScreenTest {

    @Test
    void printsEachEventOnceIfLaterEventIsDetectedFirst() {
        StringWriter out = new StringWriter();
        EventTimeline timeline = new EventTimeline(2, TimeSource.system());
        timeline.record(EventTimeline.KILLED, "u-1");
        timeline.record(EventTimeline.JOINED, "u-2");

        try (Screen screen = new Screen(new PrintWriter(out), false, 1, new CallTally(1), timeline, null)) {
            timeline.observe(EventTimeline.JOINED, "u-2", "push");
            screen.draw();
            timeline.observe(EventTimeline.KILLED, "u-1", "failed calls");
            screen.draw();
        }

        assertThat(out.toString()).containsOnlyOnce("u-1 killed").containsOnlyOnce("u-2 joined");
    }
}
