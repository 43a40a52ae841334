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
 * {@link #ABSTAINS} without waiting, and the fallback strategy picks instead.
 */
final class GuestPool {
    /** This result means that the module picked no candidate. */
    static final int ABSTAINS = -1;

    private final GuestSlot[] places;

    /** A module and the candidate table from which it picks. */
    record Task(StrategyModule module, CandidateTable table) {}

    GuestPool() {
        this(Runtime.getRuntime().availableProcessors());
    }

    GuestPool(int processors) {
        places = new GuestSlot[Integer.highestOneBit(2 * processors - 1)];
        for (int i = 0; i < places.length; i++) {
            places[i] = new GuestSlot();
        }
    }

    /**
     * Returns the candidates that pass the module's filter. Returns all candidates if the module has no filter or if
     * the filter rejects every candidate.
     *
     * @throws ModuleException if a call to the module fails
     */
    List<Candidate> filterCandidates(Task task) throws ModuleException {
        GuestSlot place = borrow();
        try {
            return (place == null ? new GuestSlot() : place).filterCandidates(task);
        } catch (StackOverflowError e) {
            throw new ModuleException("rc_update: its calls nest too deeply");
        } finally {
            if (place != null) {
                place.release();
            }
        }
    }

    /** Returns the row that the module picks, or {@link #ABSTAINS}. */
    int pick(Task task, long random, long key) {
        GuestSlot place = borrow();
        if (place == null) {
            return ABSTAINS;
        }
        try {
            return place.pick(task, random, key);
        } finally {
            try {
                place.release();
            } catch (StackOverflowError e) {
                // Release the slot by writing the field, because another method call would overflow the stack again.
                place.lent = 0;
            }
        }
    }

    private @Nullable GuestSlot borrow() {
        int first = (int) Thread.currentThread().getId();
        for (int i = 0; i < places.length; i++) {
            GuestSlot place = places[first + i & places.length - 1];
            if (place.tryAcquire()) {
                return place;
            }
        }
        return null;
    }

    int count() {
        int count = 0;
        for (GuestSlot place : places) {
            count += place.guest == null ? 0 : 1;
        }
        return count;
    }

    /** Holds one module instance. The slot is padded to prevent false sharing. */
    private static final class GuestSlot extends LeadingPadding {
        private static final VarHandle LENT;

        static {
            try {
                LENT = MethodHandles.lookup().findVarHandle(GuestSlot.class, "lent", int.class);
            } catch (ReflectiveOperationException e) {
                throw new ExceptionInInitializerError(e);
            }
        }

        @SuppressWarnings("unused") // accessed through the LENT handle
        private volatile int lent;

        /** Only the thread that has acquired this slot may use the guest. */
        private @Nullable Guest guest;

        /** Acquires this slot, or returns false if another thread holds it. */
        boolean tryAcquire() {
            return (int) LENT.getOpaque(this) == 0 && LENT.compareAndSet(this, 0, 1);
        }

        void release() {
            LENT.setRelease(this, 0);
        }

        List<Candidate> filterCandidates(Task task) throws ModuleException {
            Guest ready = prepareGuest(task);
            CandidateTable table = task.table();
            boolean filters = task.module().exports().filters();
            List<Candidate> kept = new ArrayList<>();
            for (int row = 0; row < table.size(); row++) {
                if (!filters || ready.keeps(row)) {
                    kept.add(table.candidate(row));
                }
            }
            return kept.isEmpty() ? table.candidates() : kept;
        }

        int pick(Task task, long random, long key) {
            StrategyModule module = task.module();
            CandidateTable table = task.table();
            Guest ready = guest;
            try {
                if (ready == null || !ready.has(table)) {
                    ready = prepareGuest(task);
                }
                int row = ready.pick(random, key);
                if (row >= ABSTAINS && row < table.size()) {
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
                module.disable("rc_pick: " + (ready == null ? e.getMessage() : ready.fault(e)));
            }
            return ABSTAINS;
        }

        private Guest prepareGuest(Task task) throws ModuleException {
            Guest ready = guest;
            if (ready == null || ready.module() != task.module()) {
                guest = null;
                ready = new Guest(task.module());
            }
            ready.show(task.table());
            guest = ready;
            return ready;
        }
    }
}
