package io.rollcall.wasm;

import com.dylibso.chicory.runtime.Instance;
import com.dylibso.chicory.runtime.Machine;
import com.dylibso.chicory.wasm.Parser;
import com.dylibso.chicory.wasm.WasmModule;
import java.util.function.Function;

/**
 * A parsed module that has passed ABI validation and has instruction metering added.
 *
 * @param exports the functions that the host calls
 * @param additions the globals and the function that metering has added
 * @param module the metered module
 */
record ParsedModule(ModuleExports exports, InstructionMetering.Additions additions, WasmModule module) {

    static ParsedModule of(byte[] file) throws ModuleException {
        ModuleSections sections = ModuleSections.of(file);
        try {
            WasmModule module = Parser.parse(sections.toBytes());
            ModuleExports exports = ModuleAbi.validateExports(module);
            InstructionMetering.Additions additions = InstructionMetering.add(sections, module, exports);
            return new ParsedModule(exports, additions, Parser.parse(sections.toBytes()));
        } catch (RuntimeException | StackOverflowError | LinkageError e) {
            throw new ModuleException("module: " + e.getMessage() + " (expected: valid WebAssembly)");
        }
    }

    /** Starts a new instance, verifies its ABI version, and assigns its metadata columns. */
    Code start(Function<Instance, Machine> engine) throws ModuleException {
        Code code = Code.of(this, engine);
        code.setBudget(Code.TABLE_BUDGET);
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
}
