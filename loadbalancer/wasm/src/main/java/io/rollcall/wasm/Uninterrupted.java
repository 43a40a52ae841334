package io.rollcall.wasm;

import java.util.concurrent.CancellationException;

/** Runs module code to completion even if the current thread is interrupted. */
final class Uninterrupted {
    private Uninterrupted() {}

    interface Work<T> {
        T run() throws ModuleException;
    }

    /** Runs {@code work}, retries it after an interrupt, and then restores the thread's interrupt status. */
    static <T> T run(Work<T> work) throws ModuleException {
        boolean interrupted = Thread.interrupted();
        try {
            while (true) {
                try {
                    return work.run();
                } catch (CancellationException e) {
                    interrupted |= Thread.interrupted();
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
