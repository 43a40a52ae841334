package io.rollcall.benchmarks.soak;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import java.util.concurrent.atomic.LongAdder;

/** Counts the calls of all callers by outcome. This class is thread-safe. */
@JsonAutoDetect(fieldVisibility = JsonAutoDetect.Visibility.NON_PRIVATE)
final class SoakCounts {
    final LongAdder calls = new LongAdder();
    final LongAdder failed = new LongAdder();
    /** Calls that failed after their response had started. */
    final LongAdder cutShort = new LongAdder();
    /** The calls whose request body threw an exception. These calls are not included in {@link #calls}. */
    final LongAdder brokenBodies = new LongAdder();
    /** The POST requests. These requests are not included in {@link #calls}. */
    final LongAdder orders = new LongAdder();
    /** The POST requests whose outcome is unknown to the caller. */
    final LongAdder ordersInDoubt = new LongAdder();
}
