package io.rollcall.relay;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;

/**
 * Logs each distinct warning once, for failures that recur with every heartbeat. At most {@value #MAX_WARNINGS}
 * warnings are logged. This class is thread-safe.
 */
final class WarnOnce {
    private static final int MAX_WARNINGS = 100;

    private final Logger log;
    private final Set<String> loggedMessages = ConcurrentHashMap.newKeySet();

    WarnOnce(Logger log) {
        this.log = log;
    }

    void warn(String message) {
        if (loggedMessages.size() < MAX_WARNINGS && loggedMessages.add(message)) {
            log.warn(message);
        }
    }
}
