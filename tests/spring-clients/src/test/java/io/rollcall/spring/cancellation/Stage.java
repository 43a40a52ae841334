package io.rollcall.spring.cancellation;

/** What a call is waiting for when it is cancelled. */
enum Stage {
    QUEUED,
    LOOKUP,
    CONNECTING,
    SENDING,
    WAITING,
    /** The application has the response headers, and has not asked for the body. */
    HEADERS,
    BODY,
    RETRY_DELAY,
    /** Rollcall cancels the attempt. */
    ATTEMPT_TIMEOUT;

    boolean isBeforeSending() {
        return compareTo(SENDING) < 0;
    }
}
