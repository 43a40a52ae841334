package io.rollcall.wasm;

import com.dylibso.chicory.wasm.WasmModule;
import com.dylibso.chicory.wasm.WasmWriter;
import com.dylibso.chicory.wasm.types.AnnotatedInstruction;
import com.dylibso.chicory.wasm.types.Element;
import com.dylibso.chicory.wasm.types.FunctionBody;
import com.dylibso.chicory.wasm.types.Instruction;
import com.dylibso.chicory.wasm.types.OpCode;
import com.dylibso.chicory.wasm.types.SectionId;
import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * Rewrites a module so that it counts the instructions that it executes (metering). The remaining instruction budget is
 * stored in an additional global. Loop iterations and function calls subtract their cost from the budget, and the
 * module traps if the budget becomes negative. An infinite loop therefore ends without interrupting the calling thread.
 * Short code that runs only once, such as a pick without loops, is not metered.
 */
final class InstructionMetering {
    /**
     * Each function call is charged this many extra instructions. Deep recursion then exhausts the instruction budget
     * before the thread runs out of stack.
     */
    private static final int CALL_COST = 200;
    /**
     * A loop first counts its instructions in a local variable, which is faster than a global. The count is subtracted
     * from the global budget whenever it exceeds this value.
     */
    private static final int CHUNK_SIZE = 10_000;
    /** The cost of {@code memory.grow}, in instructions. */
    private static final int BULK_COST = 10_000;

    /**
     * The cost of one function body or loop is capped at this value, to prevent integer overflow. The cap is higher
     * than any instruction budget.
     */
    private static final int MAX_COST = 1_000_000_000;

    private static final int I32 = 0x7f;
    private static final int I64 = 0x7e;

    /**
     * The indices of the globals and the function that are added to a module.
     *
     * @param budgetGlobal the global that holds the remaining instruction budget, which is negative if it was exceeded
     * @param resultGlobal the global that holds the result of the last pick
     * @param pickFunction the function that calls {@code rc_pick} and stores its result in {@code resultGlobal}. This
     *     function exists only if the module picks. It returns nothing, because Chicory allocates an array for each
     *     returned value.
     */
    record Additions(int budgetGlobal, int resultGlobal, int pickFunction) {}

    private InstructionMetering() {}

    /** Adds metering to {@code sections}, which must contain {@code module}. */
    static Additions add(ModuleSections sections, WasmModule module, ModuleExports exports) throws ModuleException {
        int globals = module.globalSection().globalCount();
        Additions additions =
                new Additions(globals, globals + 1, module.functionSection().functionCount());
        appendEntry(sections, SectionId.GLOBAL, encodeGlobal());
        appendEntry(sections, SectionId.GLOBAL, encodeGlobal());
        sections.replace(
                SectionId.CODE,
                new BodyRewriter(module, additions.budgetGlobal()).rewriteSection(sections.contents(SectionId.CODE)));
        if (exports.hasPick()) {
            // The function is: (param i64 i64) local.get 0, local.get 1, call rc_pick, global.set picked.
            ByteArrayOutputStream body = writeUnsigned(bytes(0, 0x20, 0, 0x20, 1, 0x10), exports.pick());
            writeUnsigned(writeBytes(body, 0x24), additions.resultGlobal()).write(0x0b);
            appendEntry(sections, SectionId.TYPE, bytes(0x60, 2, I64, I64, 0));
            appendEntry(
                    sections,
                    SectionId.FUNCTION,
                    writeUnsigned(bytes(), module.typeSection().typeCount()));
            appendEntry(sections, SectionId.CODE, prefixWithSize(body.toByteArray()));
        }
        return additions;
    }

    /** Writes a global with the initial value 1,000,000, which is the budget for the module's start function. */
    private static ByteArrayOutputStream encodeGlobal() {
        return writeBytes(writeSigned(bytes(I32, 1, 0x41), 1_000_000), 0x0b);
    }

    private static void appendEntry(ModuleSections sections, int id, ByteArrayOutputStream entry)
            throws ModuleException {
        ByteReader reader = new ByteReader(sections.contents(id));
        ByteArrayOutputStream contents = writeUnsigned(bytes(), (int) reader.readNumber() + 1);
        contents.writeBytes(reader.readRemaining());
        contents.writeBytes(entry.toByteArray());
        sections.replace(id, contents.toByteArray());
    }

    private static ByteArrayOutputStream bytes(int... values) {
        return writeBytes(new ByteArrayOutputStream(), values);
    }

    private static ByteArrayOutputStream writeBytes(ByteArrayOutputStream out, int... values) {
        for (int value : values) {
            out.write(value);
        }
        return out;
    }

    private static ByteArrayOutputStream writeUnsigned(ByteArrayOutputStream out, int value) {
        WasmWriter.writeVarUInt32(out, value);
        return out;
    }

    /** Writes a non-negative number in signed LEB128 encoding. */
    private static ByteArrayOutputStream writeSigned(ByteArrayOutputStream out, int value) {
        int remainingBits = value;
        for (; remainingBits >= 0x40; remainingBits >>>= 7) {
            out.write(remainingBits & 0x7f | 0x80);
        }
        out.write(remainingBits);
        return out;
    }

    private static ByteArrayOutputStream prefixWithSize(byte[] body) {
        ByteArrayOutputStream out = writeUnsigned(bytes(), body.length);
        out.writeBytes(body);
        return out;
    }

    /** Inserts metering code into function bodies. */
    private static final class BodyRewriter {
        private final WasmModule module;
        private final int budgetGlobal;
        private final Set<Integer> calledFunctions = new HashSet<>();

        BodyRewriter(WasmModule module, int budgetGlobal) {
            this.module = module;
            this.budgetGlobal = budgetGlobal;
            for (int i = 0; i < module.codeSection().functionBodyCount(); i++) {
                recordCalledFunctions(module.codeSection().getFunctionBody(i).instructions());
            }
            for (Element element : module.elementSection().elements()) {
                element.initializers().forEach(this::recordCalledFunctions);
            }
        }

        /**
         * Records which functions the module itself calls. All other functions are called only by the host, so they
         * cannot recurse and need no call charge.
         */
        private void recordCalledFunctions(List<? extends Instruction> instructions) {
            for (Instruction instruction : instructions) {
                if (instruction.opcode() == OpCode.CALL || instruction.opcode() == OpCode.REF_FUNC) {
                    calledFunctions.add((int) instruction.operand(0));
                }
            }
        }

        byte[] rewriteSection(byte[] section) throws ModuleException {
            ByteReader reader = new ByteReader(section);
            int functions = reader.readLength();
            ByteArrayOutputStream out = writeUnsigned(bytes(), functions);
            for (int i = 0; i < functions; i++) {
                int length = reader.readLength();
                int start = reader.position();
                reader.readSlice(length);
                out.writeBytes(prefixWithSize(meterFunction(section, start, start + length, i))
                        .toByteArray());
            }
            return out.toByteArray();
        }

        private byte[] meterFunction(byte[] section, int start, int end, int function) throws ModuleException {
            FunctionBody code = module.codeSection().getFunctionBody(function);
            List<AnnotatedInstruction> instructions = code.instructions();
            // Chicory's instruction addresses are relative to the whole file, not to this section.
            int shift = instructions.get(instructions.size() - 1).address() + 1 - end;
            int firstAddress = instructions.get(0).address();
            TreeMap<Integer, Integer> costs = computeCosts(instructions);
            int straightLineCost = Objects.requireNonNull(costs.remove(firstAddress));
            // Prepay the loop instructions that may never reach the global budget.
            int entryCost = costs.isEmpty() ? straightLineCost : straightLineCost + CHUNK_SIZE / 10;
            int counter = module.functionSection()
                            .getFunctionType(function, module.typeSection())
                            .params()
                            .size()
                    + code.localTypes().size();

            TreeMap<Integer, ByteArrayOutputStream> additions = new TreeMap<>();
            costs.forEach((loop, cost) -> additions.put(loop, emitLoopCounter(cost, counter)));
            for (AnnotatedInstruction instruction : instructions) {
                if (isBulk(instruction.opcode())) {
                    emitBulkCharge(
                            instruction.opcode(),
                            counter + 1,
                            additions.computeIfAbsent(instruction.address(), address -> bytes()));
                }
            }

            ByteArrayOutputStream body = bytes();
            int copyOffset = firstAddress - shift;
            ByteReader locals = new ByteReader(Arrays.copyOfRange(section, start, copyOffset));
            writeUnsigned(body, (int) locals.readNumber() + 1).writeBytes(locals.readRemaining());
            writeBytes(body, 2, I32);
            if (calledFunctions.contains(function) || straightLineCost > BULK_COST) {
                emitCharge(writeSigned(writeBytes(bytes(), 0x41), entryCost), body);
            }
            for (var addition : additions.entrySet()) {
                int offset = addition.getKey() - shift;
                body.write(section, copyOffset, offset - copyOffset);
                copyOffset = offset;
                body.writeBytes(addition.getValue().toByteArray());
            }
            body.write(section, copyOffset, end - copyOffset);
            return body.toByteArray();
        }

        /** Returns the cost of the function body and of each loop, keyed by the address of the first instruction. */
        private static TreeMap<Integer, Integer> computeCosts(List<AnnotatedInstruction> body) {
            TreeMap<Integer, Integer> costs = new TreeMap<>();
            Deque<Integer> blocks = new ArrayDeque<>();
            int regionAddress = body.get(0).address();
            costs.put(regionAddress, CALL_COST);
            for (int i = 0; i < body.size(); i++) {
                OpCode opcode = body.get(i).opcode();
                costs.merge(regionAddress, 1, (sum, cost) -> Math.min(MAX_COST, sum + cost));
                switch (opcode) {
                    case BLOCK, IF -> blocks.push(regionAddress);
                    case LOOP -> {
                        blocks.push(regionAddress);
                        regionAddress = body.get(i + 1).address();
                    }
                    case END -> regionAddress = blocks.isEmpty() ? regionAddress : blocks.pop();
                    default -> {}
                }
            }
            return costs;
        }

        private static boolean isBulk(OpCode opcode) {
            return switch (opcode) {
                case MEMORY_GROW, MEMORY_FILL, MEMORY_COPY, MEMORY_INIT -> true;
                default -> false;
            };
        }

        /**
         * Emits code that charges a bulk memory operation as one instruction per 8 bytes. The emitted code reads the
         * byte count from the top of the WebAssembly stack.
         */
        private void emitBulkCharge(OpCode opcode, int length, ByteArrayOutputStream body) {
            if (opcode == OpCode.MEMORY_GROW) {
                emitCharge(writeSigned(bytes(0x41), BULK_COST), body);
            } else {
                writeUnsigned(writeBytes(body, 0x22), length);
                emitCharge(writeBytes(writeUnsigned(bytes(0x20), length), 0x41, 3, 0x76), body);
            }
        }

        /**
         * Emits {@code if ((counter += cost) > CHUNK_SIZE) { budget -= counter; counter = 0 }}, with a budget check.
         */
        private ByteArrayOutputStream emitLoopCounter(int cost, int counter) {
            ByteArrayOutputStream body = writeUnsigned(bytes(0x20), counter);
            writeSigned(writeBytes(body, 0x41), cost).write(0x6a);
            writeUnsigned(writeBytes(body, 0x22), counter);
            writeBytes(writeSigned(writeBytes(body, 0x41), CHUNK_SIZE), 0x4a, 0x04, 0x40);
            emitCharge(writeUnsigned(bytes(0x20), counter), body);
            writeUnsigned(writeBytes(body, 0x41, 0, 0x21), counter).write(0x0b);
            return body;
        }

        /** Emits {@code if ((budget -= amount) < 0) unreachable}. */
        private void emitCharge(ByteArrayOutputStream amount, ByteArrayOutputStream body) {
            writeUnsigned(writeBytes(body, 0x23), budgetGlobal).writeBytes(amount.toByteArray());
            writeUnsigned(writeBytes(body, 0x6b, 0x24), budgetGlobal);
            writeUnsigned(writeBytes(body, 0x23), budgetGlobal);
            writeBytes(body, 0x41, 0, 0x48, 0x04, 0x40, 0x00, 0x0b);
        }
    }
}
