package io.rollcall.relay;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;

/**
 * Warnings about what is tried again with each heartbeat: the first {@value #MOST} are logged, each once. Threadsafe.
 */
final class OnceEach {
    private static final int MOST = 100;

    private final Logger log;
    private final Set<String> logged = ConcurrentHashMap.newKeySet();

    OnceEach(Logger log) {
        this.log = log;
    }

    void warn(String message) {
        if (logged.size() < MOST && logged.add(message)) {
            log.warn(message);
        }
    }
}
