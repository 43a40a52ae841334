package io.rollcall.registry.internal.watch;

import io.rollcall.registry.Watch;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks the streaming watches of a backend, and runs each watch on a dedicated thread.
 *
 * <p>This class is thread-safe.
 */
public final class StreamWatches {
    private final String endpoint;
    private final Set<Stream> watches = ConcurrentHashMap.newKeySet();

    public interface Stream extends Watch {
        /** Reads the stream until the watch ends, and then notifies the listener. */
        void run();

        /** Cancels the request in progress. The backend calls this method when it is closed, to end the watch. */
        void interrupt();
    }

    /**
     * Creates an empty set of watches.
     *
     * @param endpoint the endpoint name, used in thread names
     */
    public StreamWatches(String endpoint) {
        this.endpoint = endpoint;
    }

    public Watch start(Stream watch) {
        watches.add(watch);
        Thread thread = new Thread(() -> run(watch), "rollcall-watch " + endpoint);
        thread.setDaemon(true);
        thread.start();
        return watch;
    }

    private void run(Stream watch) {
        try {
            watch.run();
        } finally {
            watches.remove(watch);
        }
    }

    public void interrupt() {
        watches.forEach(Stream::interrupt);
    }
}
