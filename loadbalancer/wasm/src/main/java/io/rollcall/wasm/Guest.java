package io.rollcall.wasm;

import org.jspecify.annotations.Nullable;

/**
 * A running instance of a WebAssembly module (a guest), together with its current candidate table. This class is not
 * thread-safe. {@link GuestPool} lends each guest to one thread at a time.
 */
final class Guest {
    /** The instruction budget for one pick, which corresponds to 0.1 to 1 ms. */
    static final int PICK_BUDGET = 200_000;
    /** The additional instruction budget per candidate for preparing and filtering a table. */
    private static final int BUDGET_PER_CANDIDATE = 500_000;

    private static final int MAX_BUDGET = 200_000_000;

    private final StrategyModule module;
    private final Code code;
    private @Nullable CandidateTable table;

    Guest(StrategyModule module) throws ModuleException {
        this.module = module;
        this.code = module.start();
    }

    StrategyModule module() {
        return module;
    }

    /** Returns whether {@code expectedTable} is the guest's current table. */
    boolean hasTable(CandidateTable expectedTable) {
        return table == expectedTable;
    }

    void loadTable(CandidateTable newTable) throws ModuleException {
        table = null;
        code.setBudget((int) Math.min(MAX_BUDGET, Code.TABLE_BUDGET + (long) BUDGET_PER_CANDIDATE * newTable.size()));
        int address = code.call("rc_update", module.exports().update(), newTable.size());
        code.memory.loadTable(newTable, address);
        if (module.exports().ready() != ModuleExports.NONE) {
            code.call("rc_ready", module.exports().ready());
        }
        table = newTable;
    }

    /** Returns whether the module's filter accepts the candidate in {@code row} of the current table. */
    boolean passesFilter(int row) throws ModuleException {
        return code.call("rc_filter", module.exports().filter(), row) != 0;
    }

    /** Returns the row that the module picks, or −1. Any exception other than an interruption is a module fault. */
    int pick(long random, long key) {
        code.memory.preparePick();
        code.setBudget(PICK_BUDGET);
        return code.pick(random, key);
    }

    /** Returns an error message for the exception from the last pick. */
    String describeFault(RuntimeException exception) {
        return code.describeFault(exception);
    }
}
