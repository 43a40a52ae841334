package io.rollcall.wasm;

import io.rollcall.loadbalancer.internal.algorithm.LeadingPadding;
import io.rollcall.loadbalancer.strategy.Candidate;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/**
 * A pool of module instances (guests) that pick from the same candidates. The maximum number of guests is the number of
 * processors, rounded up to a power of two. Guests are reused when the candidates change.
 *
 * <p><em>Concurrency:</em> a thread borrows a guest with a compare-and-set. If all guests are in use, the pick returns
 * {@link #NO_PICK} without waiting, and the fallback strategy picks instead.
 */
final class GuestPool {
    static final int NO_PICK = -1;

    private final GuestSlot[] slots;

    /** A module and the candidate table from which it picks. */
    record Task(StrategyModule module, CandidateTable table) {}

    GuestPool() {
        this(Runtime.getRuntime().availableProcessors());
    }

    GuestPool(int processors) {
        slots = new GuestSlot[Integer.highestOneBit(2 * processors - 1)];
        for (int i = 0; i < slots.length; i++) {
            slots[i] = new GuestSlot();
        }
    }

    /**
     * Returns the candidates that pass the module's filter. Returns all candidates if the module has no filter or if
     * the filter rejects every candidate.
     *
     * @throws ModuleException if a call to the module fails
     */
    List<Candidate> filterCandidates(Task task) throws ModuleException {
        GuestSlot slot = acquireSlot();
        try {
            return (slot == null ? new GuestSlot() : slot).filterCandidates(task);
        } catch (StackOverflowError e) {
            throw new ModuleException("rc_update: its calls nest too deeply");
        } finally {
            if (slot != null) {
                slot.release();
            }
        }
    }

    /** Returns the row that the module picks, or {@link #NO_PICK}. */
    int pick(Task task, long random, long key) {
        GuestSlot slot = acquireSlot();
        if (slot == null) {
            return NO_PICK;
        }
        try {
            return slot.pick(task, random, key);
        } finally {
            try {
                slot.release();
            } catch (StackOverflowError e) {
                // Release the slot by writing the field, because another method call would overflow the stack again.
                slot.acquired = 0;
            }
        }
    }

    private @Nullable GuestSlot acquireSlot() {
        int firstIndex = (int) Thread.currentThread().threadId();
        for (int i = 0; i < slots.length; i++) {
            GuestSlot slot = slots[firstIndex + i & slots.length - 1];
            if (slot.tryAcquire()) {
                return slot;
            }
        }
        return null;
    }

    /** Holds one module instance. The slot is padded to prevent false sharing. */
    private static final class GuestSlot extends LeadingPadding {
        private static final VarHandle ACQUIRED;

        static {
            try {
                ACQUIRED = MethodHandles.lookup().findVarHandle(GuestSlot.class, "acquired", int.class);
            } catch (ReflectiveOperationException e) {
                throw new ExceptionInInitializerError(e);
            }
        }

        @SuppressWarnings("unused") // accessed through the ACQUIRED handle
        private volatile int acquired;

        /** Only the thread that has acquired this slot may use the guest. */
        private @Nullable Guest guest;

        /** Acquires this slot, or returns false if another thread holds it. */
        boolean tryAcquire() {
            return (int) ACQUIRED.getOpaque(this) == 0 && ACQUIRED.compareAndSet(this, 0, 1);
        }

        void release() {
            ACQUIRED.setRelease(this, 0);
        }

        List<Candidate> filterCandidates(Task task) throws ModuleException {
            Guest preparedGuest = prepareGuest(task);
            CandidateTable table = task.table();
            boolean hasFilter = task.module().exports().hasFilter();
            List<Candidate> matches = new ArrayList<>();
            for (int row = 0; row < table.size(); row++) {
                if (!hasFilter || preparedGuest.passesFilter(row)) {
                    matches.add(table.candidate(row));
                }
            }
            return matches.isEmpty() ? table.candidates() : matches;
        }

        int pick(Task task, long random, long key) {
            StrategyModule module = task.module();
            CandidateTable table = task.table();
            Guest preparedGuest = guest;
            try {
                if (preparedGuest == null || !preparedGuest.hasTable(table)) {
                    preparedGuest = prepareGuest(task);
                }
                int row = preparedGuest.pick(random, key);
                if (row >= NO_PICK && row < table.size()) {
                    return row;
                }
                module.disable("rc_pick: " + row + " (expected: a row from 0 to " + (table.size() - 1)
                        + ", or -1 to abstain)");
            } catch (ModuleException e) {
                module.disable(String.valueOf(e.getMessage()));
            } catch (CancellationException | StackOverflowError e) {
                // The module is not at fault if the calling thread was interrupted or ran out of stack.
                guest = null;
            } catch (RuntimeException e) {
                module.disable("rc_pick: " + (preparedGuest == null ? e.getMessage() : preparedGuest.describeFault(e)));
            }
            return NO_PICK;
        }

        private Guest prepareGuest(Task task) throws ModuleException {
            Guest preparedGuest = guest;
            if (preparedGuest == null || preparedGuest.module() != task.module()) {
                guest = null;
                preparedGuest = new Guest(task.module());
            }
            preparedGuest.loadTable(task.table());
            guest = preparedGuest;
            return preparedGuest;
        }
    }
}
