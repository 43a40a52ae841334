package io.rollcall.testing;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Tracks the threads that a piece of code starts, separately from the threads of other tests in this JVM. */
public final class StartedThreads {
    private final ThreadGroup group = new ThreadGroup("test");

    /** Runs {@code code} to completion, and tracks the threads that it starts directly or indirectly. */
    public void runTracked(Runnable code) {
        CompletableFuture.runAsync(code, task -> new Thread(group, task).start())
                .join();
    }

    /** Returns the names of the live tracked threads that start with {@code prefix}. */
    public List<String> namesStartingWith(String prefix) {
        Thread[] threads = new Thread[group.activeCount() + 100];
        return Stream.of(threads)
                .limit(group.enumerate(threads))
                .map(Thread::getName)
                .filter(name -> name.startsWith(prefix))
                .toList();
    }
}
