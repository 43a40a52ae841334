package io.rollcall.benchmarks.measure;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.HashMap;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The CPU time and allocation of all threads in this process, except the current thread. Unlike elapsed time, CPU time
 * is reliable on a busy machine. The JIT compiler and the garbage collector are not included.
 */
record Consumption(Map<Long, Taken> threads) {
    private static final ThreadMXBean THREADS = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);

    /** The component that a thread belongs to. */
    enum Owner {
        /** The threads of the mock registry and its upstream instances. */
        REGISTRY,
        /** The threads of {@link ParsingCaller}, which provides the baseline measurement. */
        FLOOR,
        CALLER;

        private static Owner of(String thread) {
            if (isOfRegistry(thread)) {
                return REGISTRY;
            }
            return thread.equals(ParsingCaller.THREAD) ? FLOOR : CALLER;
        }
    }

    /** The CPU time and memory that one thread has used. */
    private record Taken(Owner owner, long nanos, long bytes) {
        Taken since(@Nullable Taken before) {
            return before == null ? this : new Taken(owner, nanos - before.nanos, bytes - before.bytes);
        }
    }

    static Consumption soFar() {
        Map<Long, Taken> threads = new HashMap<>();
        for (ThreadInfo thread : THREADS.getThreadInfo(THREADS.getAllThreadIds())) {
            if (thread == null || thread.getThreadId() == Thread.currentThread().getId()) {
                continue;
            }
            long id = thread.getThreadId();
            long nanos = THREADS.getThreadCpuTime(id);
            long bytes = THREADS.getThreadAllocatedBytes(id);
            if (nanos >= 0 && bytes >= 0) { // The thread may have just terminated.
                threads.put(id, new Taken(Owner.of(thread.getThreadName()), nanos, bytes));
            }
        }
        return new Consumption(threads);
    }

    private static boolean isOfRegistry(String thread) {
        return thread.startsWith("rollcall-mock")
                || thread.startsWith("rollcall-upstream")
                || thread.startsWith("XNIO");
    }

    /** Returns the CPU time and memory used since {@code before}. Threads that have terminated are not included. */
    Consumption since(Consumption before) {
        Map<Long, Taken> taken = new HashMap<>();
        threads.forEach((id, now) -> taken.put(id, now.since(before.threads.get(id))));
        return new Consumption(taken);
    }

    /** Returns the CPU time of the owner's threads, in nanoseconds. */
    long nanos(Owner owner) {
        return sum(owner, Taken::nanos);
    }

    /** Returns the bytes that the owner's threads have allocated. */
    long bytes(Owner owner) {
        return sum(owner, Taken::bytes);
    }

    private long sum(Owner owner, ToLongFunction<Taken> what) {
        return threads.values().stream()
                .filter(taken -> taken.owner == owner)
                .mapToLong(what)
                .sum();
    }
}
