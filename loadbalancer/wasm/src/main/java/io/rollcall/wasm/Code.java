package io.rollcall.wasm;

import com.dylibso.chicory.runtime.ChicoryInterruptedException;
import com.dylibso.chicory.runtime.GlobalInstance;
import com.dylibso.chicory.runtime.Instance;
import com.dylibso.chicory.runtime.Machine;
import java.util.concurrent.CancellationException;
import java.util.function.Function;

/**
 * An executable instance of a WebAssembly module, with its functions, memory and globals. If the thread is interrupted
 * during a call, the call throws {@link CancellationException}. An interrupt from before the call has no effect on the
 * call. The thread's interrupt status is always preserved. This class is not thread-safe.
 */
final class Code {
    /**
     * The number of instructions that a module may execute while it starts. The same number is the base allowance for
     * processing a new candidate table.
     */
    static final int TABLE_BUDGET = 2_000_000;

    final GuestMemory memory;
    private final Machine machine;
    private final GlobalInstance budget;
    private final GlobalInstance pickedRow;
    private final int pickFunction;
    private final long[] pickArguments = new long[2];
    private int instructionLimit;

    private Code(Instance instance, InstructionMetering.Additions additions) {
        this.memory = (GuestMemory) instance.memory();
        this.machine = instance.getMachine();
        this.budget = instance.global(additions.budgetGlobal());
        this.pickedRow = instance.global(additions.resultGlobal());
        this.pickFunction = additions.pickFunction();
    }

    /** Creates an instance that runs on {@code engine}, and runs the module's start function. */
    static Code of(ParsedModule parsedModule, Function<Instance, Machine> engine) throws ModuleException {
        boolean interrupted = Thread.interrupted();
        try {
            Instance instance = Instance.builder(parsedModule.module())
                    .withMachineFactory(engine)
                    .withMemoryFactory(GuestMemory::new)
                    .withStart(false)
                    .build();
            return new Code(instance, parsedModule.additions());
        } catch (ChicoryInterruptedException e) {
            interrupted = true;
            throw new CancellationException("interrupted");
        } catch (RuntimeException e) {
            throw new ModuleException(
                    "module: does not start: " + rethrowIfStackOverflow(e).getMessage());
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Calls {@code rc_pick}. Any exception except {@link CancellationException} means that the module has trapped. */
    int pick(long random, long key) {
        pickArguments[0] = random;
        pickArguments[1] = key;
        runFunction(pickFunction, pickArguments);
        return (int) pickedRow.getValue();
    }

    private long[] runFunction(int function, long[] arguments) {
        boolean interrupted = Thread.interrupted();
        try {
            return machine.call(function, arguments);
        } catch (ChicoryInterruptedException e) {
            interrupted = true;
            throw new CancellationException("interrupted");
        } catch (RuntimeException e) {
            throw rethrowIfStackOverflow(e);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Sets the total instruction budget for the following calls. */
    void setBudget(int instructions) {
        instructionLimit = instructions;
        budget.setValue(instructions);
    }

    /** Calls an exported function and returns its result, or 0 if the function returns nothing. */
    int call(String name, int function, long... arguments) throws ModuleException {
        try {
            long[] results = runFunction(function, arguments);
            return results == null || results.length == 0 ? 0 : (int) results[0];
        } catch (CancellationException e) {
            throw e;
        } catch (RuntimeException e) {
            throw new ModuleException(name + ": " + describeFault(e));
        }
    }

    /**
     * Returns {@code e}, but rethrows any {@link StackOverflowError} among its causes. A module cannot recurse deeply,
     * because it would exceed its instruction budget first. A stack overflow therefore means that the calling thread
     * had almost no stack left.
     */
    private static RuntimeException rethrowIfStackOverflow(RuntimeException e) {
        for (Throwable cause = e; cause != null; cause = cause.getCause()) {
            if (cause instanceof StackOverflowError overflow) {
                throw overflow;
            }
        }
        return e;
    }

    /** Returns an error message for the exception from the last call. */
    String describeFault(RuntimeException exception) {
        return (int) budget.getValue() < 0
                ? "too many instructions (expected: at most " + instructionLimit + "). Next: look for an endless loop"
                : "trap: " + exception.getMessage() + ". Next: look for a panic or an invalid memory access";
    }
}
