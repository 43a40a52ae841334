package io.rollcall.wasm;

import java.util.concurrent.CancellationException;

/**
 * An executable instance of a WebAssembly module, with its functions, memory and globals. {@link InstructionMetering}
 * adds one global, which holds the instruction budget. This class is not thread-safe.
 */
abstract class Code {
    /**
     * The number of instructions that a module may execute while it starts. The same number is the base allowance for
     * processing a new candidate table.
     */
    static final int TABLE_BUDGET = 2_000_000;

    final GuestMemory memory;
    private int allowed;

    Code(GuestMemory memory) {
        this.memory = memory;
    }

    /** Calls {@code rc_pick}. Any exception except {@link CancellationException} means that the module has trapped. */
    abstract int pick(long random, long key);

    abstract long[] run(int function, long... arguments);

    /** Returns the remaining instruction budget, which is negative if the budget was exceeded. */
    abstract int budget();

    abstract void setBudget(int instructions);

    /** Sets the total instruction budget for the following calls. */
    final void allow(int instructions) {
        allowed = instructions;
        setBudget(instructions);
    }

    /** Calls an exported function and returns its result, or 0 if the function returns nothing. */
    final int call(String name, int function, long... arguments) throws ModuleException {
        try {
            long[] results = run(function, arguments);
            return results == null || results.length == 0 ? 0 : (int) results[0];
        } catch (CancellationException e) {
            throw e;
        } catch (RuntimeException e) {
            throw new ModuleException(name + ": " + fault(e));
        }
    }

    /**
     * Returns {@code e}, but rethrows any {@link StackOverflowError} among its causes. A module cannot recurse deeply,
     * because it would exceed its instruction budget first. A stack overflow therefore means that the calling thread
     * had almost no stack left.
     */
    static <E extends Exception> E unlessOverflow(E e) {
        for (Throwable cause = e; cause != null; cause = cause.getCause()) {
            if (cause instanceof StackOverflowError overflow) {
                throw overflow;
            }
        }
        return e;
    }

    /** Returns an error message for the exception from the last call. */
    final String fault(RuntimeException thrown) {
        return budget() < 0
                ? "too many instructions (expected: at most " + allowed + "). Next: look for an endless loop"
                : "trap: " + thrown.getMessage() + ". Next: ./rollcall wasm check FILE";
    }
}
