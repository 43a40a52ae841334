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
record Consumption(Map<Long, ThreadUsage> threads) {
    private static final ThreadMXBean THREADS = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);

    /** The component that a thread belongs to. */
    enum Owner {
        /** The threads of the mock registry and its upstream instances. */
        REGISTRY,
        /** The threads of {@link ParsingCaller}, which provides the baseline measurement. */
        BASELINE,
        CALLER;

        private static Owner of(String threadName) {
            if (isRegistryThread(threadName)) {
                return REGISTRY;
            }
            return threadName.equals(ParsingCaller.THREAD_NAME) ? BASELINE : CALLER;
        }
    }

    /** The CPU time and memory that one thread has used. */
    private record ThreadUsage(Owner owner, long nanos, long bytes) {
        ThreadUsage since(@Nullable ThreadUsage start) {
            return start == null ? this : new ThreadUsage(owner, nanos - start.nanos, bytes - start.bytes);
        }
    }

    static Consumption snapshot() {
        Map<Long, ThreadUsage> threads = new HashMap<>();
        for (ThreadInfo thread : THREADS.getThreadInfo(THREADS.getAllThreadIds())) {
            if (thread == null || thread.getThreadId() == Thread.currentThread().threadId()) {
                continue;
            }
            long id = thread.getThreadId();
            long nanos = THREADS.getThreadCpuTime(id);
            long bytes = THREADS.getThreadAllocatedBytes(id);
            if (nanos >= 0 && bytes >= 0) { // The thread may have just terminated.
                threads.put(id, new ThreadUsage(Owner.of(thread.getThreadName()), nanos, bytes));
            }
        }
        return new Consumption(threads);
    }

    private static boolean isRegistryThread(String threadName) {
        return threadName.startsWith("rollcall-mock")
                || threadName.startsWith("rollcall-upstream")
                || threadName.startsWith("XNIO");
    }

    /** Returns the CPU time and memory used since {@code start}. Threads that have terminated are not included. */
    Consumption since(Consumption start) {
        Map<Long, ThreadUsage> differences = new HashMap<>();
        threads.forEach((id, usage) -> differences.put(id, usage.since(start.threads.get(id))));
        return new Consumption(differences);
    }

    /** Returns the CPU time of the owner's threads, in nanoseconds. */
    long nanos(Owner owner) {
        return sum(owner, ThreadUsage::nanos);
    }

    /** Returns the bytes that the owner's threads have allocated. */
    long bytes(Owner owner) {
        return sum(owner, ThreadUsage::bytes);
    }

    private long sum(Owner owner, ToLongFunction<ThreadUsage> metric) {
        return threads.values().stream()
                .filter(usage -> usage.owner == owner)
                .mapToLong(metric)
                .sum();
    }
}
