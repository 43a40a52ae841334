package io.rollcall.loadbalancer.internal.concurrent;

import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Creates threads that never keep the JVM alive, and executors whose idle threads exit. */
public final class DaemonThreads {
    private DaemonThreads() {}

    /** Returns a factory whose threads inherit from the thread that needs them, as the threads of OkHttp do. */
    public static ThreadFactory newFactory(String prefix) {
        return newBuilder(prefix).factory();
    }

    /** Heartbeats, timers and watches need platform threads. A busy application can occupy all virtual carriers. */
    private static Thread.Builder newBuilder(String prefix) {
        return Thread.ofPlatform().daemon().name(prefix + "-", 1);
    }

    /**
     * Returns a factory for background threads, which must not depend on the request that happens to start them. They
     * get the context class loader of this method's caller, and inherit no thread-locals.
     */
    public static ThreadFactory newIsolatedFactory(String prefix) {
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        ThreadFactory factory =
                newBuilder(prefix).inheritInheritableThreadLocals(false).factory();
        return task -> {
            Thread thread = factory.newThread(task);
            thread.setContextClassLoader(loader);
            return thread;
        };
    }

    public static void start(String prefix, Runnable task) {
        newBuilder(prefix).start(task);
    }

    public static ScheduledExecutorService newTimer(String prefix) {
        ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, newFactory(prefix));
        timer.setRemoveOnCancelPolicy(true);
        timer.setKeepAliveTime(1, TimeUnit.SECONDS);
        timer.allowCoreThreadTimeOut(true);
        return timer;
    }

    public static ThreadPoolExecutor newCachedPool(ThreadFactory factory, Duration idleTimeout) {
        return new ThreadPoolExecutor(
                0, Integer.MAX_VALUE, idleTimeout.toNanos(), TimeUnit.NANOSECONDS, new SynchronousQueue<>(), factory);
    }
}
