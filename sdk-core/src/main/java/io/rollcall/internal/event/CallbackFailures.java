package io.rollcall.internal.event;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;

/** Logs the first failure of each callback class, because a callback can fail for every call. Thread-safe. */
public final class CallbackFailures {
    private final Logger log;
    private final Set<Class<?>> failedClasses = ConcurrentHashMap.newKeySet();

    public CallbackFailures(Logger log) {
        this.log = log;
    }

    /** Logs {@code failure} as a warning, or at debug level if a callback of the same class has failed before. */
    public void record(String description, Object callback, Throwable failure) {
        if (failedClasses.add(callback.getClass())) {
            log.warn("{} Further failures are logged at debug level. Next: fix {}.", description, callback, failure);
        } else {
            log.debug("{} Next: fix {}.", description, callback, failure);
        }
    }
}
