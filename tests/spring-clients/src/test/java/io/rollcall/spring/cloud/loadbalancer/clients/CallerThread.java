package io.rollcall.spring.cloud.loadbalancer.clients;

import io.rollcall.testing.Carriers;
import java.util.concurrent.ForkJoinPool;

/** The kinds of threads from which applications call. */
enum CallerThread {
    PLATFORM,
    VIRTUAL,
    FORK_JOIN,
    PINNED;

    boolean isVirtual() {
        return this == VIRTUAL || this == PINNED;
    }

    /** Starts {@code task} on a new thread of this kind. */
    void start(Runnable task) {
        switch (this) {
            case PLATFORM -> Thread.ofPlatform().daemon().start(task);
            case VIRTUAL -> Thread.startVirtualThread(task);
            case PINNED -> Thread.startVirtualThread(() -> Carriers.runPinned(task));
            case FORK_JOIN -> {
                ForkJoinPool pool = new ForkJoinPool(1);
                pool.execute(task);
                pool.shutdown();
            }
        }
    }
}
