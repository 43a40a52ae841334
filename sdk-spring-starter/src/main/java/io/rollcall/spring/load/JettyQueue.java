package io.rollcall.spring.load;

import org.eclipse.jetty.server.handler.ContextHandler;
import org.eclipse.jetty.util.thread.QueuedThreadPool;

/** Counts the requests that wait for one of Jetty's threads, which a filter cannot otherwise see. */
final class JettyQueue {
    private JettyQueue() {}

    /** Returns 0 with another kind of pool, and if the current thread serves no request of Jetty. */
    static int length() {
        ContextHandler context = ContextHandler.getCurrentContextHandler();
        return context != null && context.getServer().getThreadPool() instanceof QueuedThreadPool pool
                ? pool.getQueueSize()
                : 0;
    }
}
