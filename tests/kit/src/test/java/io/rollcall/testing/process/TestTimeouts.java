package io.rollcall.testing.process;

import java.time.Duration;

/** The timeouts that all tests share. */
public final class TestTimeouts {
    /** The limit for a wait that normally ends in milliseconds. Other programs may keep all CPUs busy. */
    public static final Duration AWAIT_TIMEOUT = Duration.ofMinutes(1);

    private TestTimeouts() {}
}
