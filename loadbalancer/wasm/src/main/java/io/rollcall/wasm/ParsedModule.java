package io.rollcall.wasm;

import com.dylibso.chicory.runtime.Instance;
import com.dylibso.chicory.runtime.TableInstance;
import com.dylibso.chicory.wasm.Parser;
import com.dylibso.chicory.wasm.WasmModule;
import java.util.stream.IntStream;

/**
 * A parsed module that has passed ABI validation and has instruction metering added.
 *
 * @param exports the functions that the host calls
 * @param budget the index of the global that holds the instruction budget
 * @param module the metered module
 */
record ParsedModule(ModuleExports exports, int budget, WasmModule module) {

    static ParsedModule of(byte[] file) throws ModuleException {
        ModuleSections sections = ModuleSections.of(file);
        try {
            WasmModule parsed = Parser.parse(sections.toBytes());
            ModuleExports exports = ModuleAbi.exports(parsed);
            WasmModule bounded = Parser.parse(InstructionMetering.added(sections, parsed));
            return new ParsedModule(exports, parsed.globalSection().globalCount(), bounded);
        } catch (RuntimeException | StackOverflowError | LinkageError e) {
            throw new ModuleException("module: " + e.getMessage() + " (expected: valid WebAssembly)");
        }
    }

    /** Starts a new instance, verifies its ABI version, and assigns its metadata columns. */
    InterpretedCode start() throws ModuleException {
        InterpretedCode code;
        try {
            Instance instance = Instance.builder(module)
                    .withMemoryFactory(GuestMemory::new)
                    .withStart(false)
                    .build();
            code = new InterpretedCode(instance, budget, exports.pick());
        } catch (RuntimeException e) {
            throw new ModuleException(
                    "module: does not start: " + Code.unlessOverflow(e).getMessage());
        }
        code.allow(Code.TABLE_BUDGET);
        int version = code.call("rc_abi_version", exports.version());
        if (version != ModuleAbi.VERSION) {
            throw new ModuleException("rc_abi_version: " + version + " (expected: " + ModuleAbi.VERSION
                    + "). Next: build it against the ABI of this version of Rollcall");
        }
        int column = CandidateTable.COLUMNS;
        for (var field : exports.metadata().entrySet()) {
            code.call("rc_metadata_" + field.getKey(), field.getValue(), column);
            column += 2;
        }
        return code;
    }

    /**
     * Starts the first instance while the module loads. During loading, a stack overflow counts as the module's fault.
     */
    InterpretedCode tried() throws ModuleException {
        try {
            return start();
        } catch (StackOverflowError e) {
            throw new ModuleException("module: its calls nest too deeply while it starts");
        }
    }

    /** Compiles the module and captures the state of a freshly started instance. */
    ModuleImage compiled() throws ModuleException {
        Instance started = tried().instance();
        GuestMemory memory = (GuestMemory) started.memory();
        long[] globals = new long[started.globalCount()];
        for (int i = 0; i < globals.length; i++) {
            globals[i] = started.global(i).getValue();
        }
        int[][] tables = new int[started.tableCount()][];
        for (int i = 0; i < tables.length; i++) {
            TableInstance table = started.table(i);
            tables[i] = IntStream.range(0, table.size()).map(table::ref).toArray();
        }
        return new ModuleImage(
                exports,
                budget,
                memory.pages(),
                memory.maximumPages(),
                memory.content(),
                memory.segments(),
                globals,
                tables,
                ModuleCompiler.compile(module, exports.pick()));
    }
}
