package io.rollcall.wasm;

import com.dylibso.chicory.wasm.WasmModule;
import com.dylibso.chicory.wasm.types.Export;
import com.dylibso.chicory.wasm.types.ExternalType;
import com.dylibso.chicory.wasm.types.FunctionType;
import com.dylibso.chicory.wasm.types.Instruction;
import com.dylibso.chicory.wasm.types.ValType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * Validates a module's exports against the ABI in docs/guides/wasm.md. Signatures must be checked here, because Chicory
 * passes 0 for missing arguments and ignores extra arguments.
 */
final class ModuleAbi {
    static final int VERSION = 1;
    static final int MAX_PAGES = 64;
    private static final String VERSION_NAME = "rc_abi_version";
    private static final String UPDATE = "rc_update";
    private static final String READY = "rc_ready";
    private static final String FILTER = "rc_filter";
    private static final String PICK = "rc_pick";
    private static final String METADATA = "rc_metadata_";
    private static final List<ValType> NO_TYPES = List.of();
    private static final List<ValType> INT = List.of(ValType.I32);

    private final WasmModule module;
    private final List<String> problems = new ArrayList<>();
    private final Map<String, Export> functions = new TreeMap<>();
    private final ModuleExports exports;

    private ModuleAbi(WasmModule module) {
        this.module = module;
        boolean exportsMemory = false;
        for (int i = 0; i < module.exportSection().exportCount(); i++) {
            Export export = module.exportSection().getExport(i);
            if (export.exportType() == ExternalType.FUNCTION) {
                functions.put(export.name(), export);
            }
            exportsMemory |= export.exportType() == ExternalType.MEMORY;
        }
        int version = requireFunction(VERSION_NAME, NO_TYPES, INT);
        int update = requireFunction(UPDATE, INT, INT);
        int ready = findFunction(READY, NO_TYPES, NO_TYPES);
        int filter = findFunction(FILTER, INT, INT);
        int pick = findFunction(PICK, List.of(ValType.I64, ValType.I64), INT);
        if (!functions.containsKey(PICK) && !functions.containsKey(FILTER)) {
            problems.add("exports: neither " + PICK + " nor " + FILTER + " (expected: one or both). Next: export "
                    + PICK + "(random: i64, key: i64) -> i32");
        }
        if (!exportsMemory) {
            problems.add(
                    "exports: the module does not export its memory, which holds the table of candidates. Next: export it");
        }
        Map<String, Integer> metadata = new LinkedHashMap<>();
        for (String name : functions.keySet()) {
            int setter = name.startsWith(METADATA) ? findFunction(name, INT, NO_TYPES) : ModuleExports.NONE;
            if (setter != ModuleExports.NONE) {
                metadata.put(name.substring(METADATA.length()), setter);
            }
        }
        this.exports = new ModuleExports(version, update, ready, filter, pick, metadata);
        checkInstructions();
    }

    /**
     * Validates the module and returns the functions that the host calls.
     *
     * @throws ModuleException if the module violates the ABI
     */
    static ModuleExports validateExports(WasmModule module) throws ModuleException {
        ModuleAbi abi = new ModuleAbi(module);
        if (!abi.problems.isEmpty()) {
            throw new ModuleException(abi.problems);
        }
        return abi.exports;
    }

    private int requireFunction(String name, List<ValType> parameters, List<ValType> results) {
        if (!functions.containsKey(name)) {
            problems.add("exports: no " + name + " (expected: " + formatSignature(parameters, results)
                    + "). Next: export it");
        }
        return findFunction(name, parameters, results);
    }

    /**
     * Checks the signature of an exported function. Returns its index, or {@link ModuleExports#NONE} if it is missing.
     */
    private int findFunction(String name, List<ValType> parameters, List<ValType> results) {
        Export export = functions.get(name);
        if (export == null) {
            return ModuleExports.NONE;
        }
        FunctionType type = module.functionSection().getFunctionType(export.index(), module.typeSection());
        if (!type.params().equals(parameters) || !type.returns().equals(results)) {
            problems.add(name + ": " + formatSignature(type.params(), type.returns()) + " (expected: "
                    + formatSignature(parameters, results) + "). Next: change its parameters and result");
        }
        return export.index();
    }

    private static String formatSignature(List<ValType> parameters, List<ValType> results) {
        return "(" + formatTypes(parameters) + ") -> " + (results.isEmpty() ? "nothing" : formatTypes(results));
    }

    private static String formatTypes(List<ValType> types) {
        return String.join(
                ", ",
                types.stream().map(type -> type.name().toLowerCase(Locale.ROOT)).toList());
    }

    /**
     * Allows only numeric, memory and control instructions. Other instructions could block or allocate without limit.
     */
    private void checkInstructions() {
        for (int i = 0; i < module.codeSection().functionBodyCount(); i++) {
            for (Instruction instruction :
                    module.codeSection().getFunctionBody(i).instructions()) {
                if (!isAllowed(instruction.opcode().opcode())) {
                    problems.add("function " + i + ": " + instruction.opcode()
                            + " (expected: instructions of WebAssembly 2.0 without vectors, references and table.*). "
                            + "Next: build without SIMD, threads, exceptions, tail calls and GC");
                    return;
                }
            }
        }
    }

    private static boolean isAllowed(int opcode) {
        return opcode <= 0x05
                || opcode >= 0x0b && opcode <= 0x11
                || opcode >= 0x1a && opcode <= 0x1c
                || opcode >= 0x20 && opcode <= 0x24
                || opcode >= 0x28 && opcode <= 0xc4
                || opcode >= 0xfc00 && opcode <= 0xfc0b;
    }
}
