package io.rollcall.wasm;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The superclass of the classes that {@link ModuleCompiler} generates. This class holds the globals and tables of one
 * module instance. Generated code uses this class in place of Chicory's {@code Instance}, so the method names must
 * match Chicory's.
 */
abstract class CompiledCode extends Code {
    final long[] globals;

    private final Table[] tables;
    private final int budget;

    CompiledCode(ModuleImage image) {
        super(new GuestMemory(image));
        this.globals = image.globals().clone();
        this.tables = Arrays.stream(image.tables()).map(Table::new).toArray(Table[]::new);
        this.budget = image.budget();
    }

    @Override
    int pick(long random, long key) {
        throw new UnsupportedOperationException("rc_pick");
    }

    @Override
    final int budget() {
        return (int) globals[budget];
    }

    @Override
    final void setBudget(int instructions) {
        globals[budget] = instructions;
    }

    final Table table(int number) {
        return tables[number];
    }

    /**
     * A function table for indirect calls. All instances of a module share the array, because modules are not allowed
     * to modify tables.
     *
     * @param functions the function indices, with −1 for an empty entry
     */
    record Table(int[] functions) {

        int requiredRef(int index) {
            int function = functions[index];
            if (function < 0) {
                throw new IllegalArgumentException("uninitialized element " + index);
            }
            return function;
        }

        /** Returns null, which tells the generated code that the function belongs to the calling instance. */
        @Nullable
        CompiledCode instance(int index) {
            return null;
        }
    }
}
