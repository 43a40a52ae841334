package io.rollcall.wasm;

import com.dylibso.chicory.runtime.ChicoryInterruptedException;
import com.dylibso.chicory.runtime.GlobalInstance;
import com.dylibso.chicory.runtime.Instance;
import java.util.concurrent.CancellationException;

/**
 * A module instance that runs in Chicory's interpreter. If the thread is interrupted during a call, the call throws
 * {@link CancellationException}. An interrupt from before the call has no effect on the call. The thread's interrupt
 * status is always preserved.
 */
final class InterpretedCode extends Code {
    private final Instance instance;
    private final GlobalInstance budget;
    private final int pick;

    InterpretedCode(Instance instance, int budget, int pick) {
        super((GuestMemory) instance.memory());
        this.instance = instance;
        this.budget = instance.global(budget);
        this.pick = pick;
    }

    Instance instance() {
        return instance;
    }

    @Override
    int pick(long random, long key) {
        return (int) run(pick, random, key)[0];
    }

    @Override
    long[] run(int function, long... arguments) {
        boolean interrupted = Thread.interrupted();
        try {
            return instance.getMachine().call(function, arguments);
        } catch (ChicoryInterruptedException e) {
            interrupted = true;
            throw new CancellationException("interrupted");
        } catch (RuntimeException e) {
            throw unlessOverflow(e);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    int budget() {
        return (int) budget.getValue();
    }

    @Override
    void setBudget(int instructions) {
        budget.setValue(instructions);
    }
}
