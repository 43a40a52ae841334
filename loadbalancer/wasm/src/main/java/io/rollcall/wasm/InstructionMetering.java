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
    private static final int CALL = 200;
    /**
     * A loop first counts its instructions in a local variable, which is faster than a global. The count is subtracted
     * from the global budget whenever it exceeds this value.
     */
    private static final int CHUNK = 10_000;
    /** The cost of {@code memory.grow}, in instructions. */
    private static final int BULK = 10_000;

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
     * @param budget the global that holds the remaining instruction budget, which is negative if it was exceeded
     * @param picked the global that holds the result of the last pick
     * @param pick the function that calls {@code rc_pick} and stores its result in {@code picked}. This function exists
     *     only if the module picks. It returns nothing, because Chicory allocates an array for each returned value.
     */
    record Additions(int budget, int picked, int pick) {}

    private InstructionMetering() {}

    /** Adds metering to {@code sections}, which must contain the module {@code parsed}. */
    static Additions add(ModuleSections sections, WasmModule parsed, ModuleExports exports) throws ModuleException {
        int globals = parsed.globalSection().globalCount();
        Additions added =
                new Additions(globals, globals + 1, parsed.functionSection().functionCount());
        append(sections, SectionId.GLOBAL, variable());
        append(sections, SectionId.GLOBAL, variable());
        sections.replace(
                SectionId.CODE, new Bodies(parsed, added.budget()).rewritten(sections.contents(SectionId.CODE)));
        if (exports.picks()) {
            // The function is: (param i64 i64) local.get 0, local.get 1, call rc_pick, global.set picked.
            ByteArrayOutputStream body = number(bytes(0, 0x20, 0, 0x20, 1, 0x10), exports.pick());
            number(with(body, 0x24), added.picked()).write(0x0b);
            append(sections, SectionId.TYPE, bytes(0x60, 2, I64, I64, 0));
            append(
                    sections,
                    SectionId.FUNCTION,
                    number(bytes(), parsed.typeSection().typeCount()));
            append(sections, SectionId.CODE, prefixWithSize(body.toByteArray()));
        }
        return added;
    }

    /** Writes a global with the initial value 1,000,000, which is the budget for the module's start function. */
    private static ByteArrayOutputStream variable() {
        return with(writeSigned(bytes(I32, 1, 0x41), 1_000_000), 0x0b);
    }

    /** Appends one entry to the section with the given id. */
    private static void append(ModuleSections sections, int id, ByteArrayOutputStream entry) throws ModuleException {
        ByteReader reader = new ByteReader(sections.contents(id));
        ByteArrayOutputStream longer = number(bytes(), (int) reader.number() + 1);
        longer.writeBytes(reader.rest());
        longer.writeBytes(entry.toByteArray());
        sections.replace(id, longer.toByteArray());
    }

    private static ByteArrayOutputStream bytes(int... values) {
        return with(new ByteArrayOutputStream(), values);
    }

    private static ByteArrayOutputStream with(ByteArrayOutputStream to, int... values) {
        for (int value : values) {
            to.write(value);
        }
        return to;
    }

    private static ByteArrayOutputStream number(ByteArrayOutputStream to, int value) {
        WasmWriter.writeVarUInt32(to, value);
        return to;
    }

    /** Writes a non-negative number in signed LEB128 encoding. */
    private static ByteArrayOutputStream writeSigned(ByteArrayOutputStream to, int value) {
        int rest = value;
        for (; rest >= 0x40; rest >>>= 7) {
            to.write(rest & 0x7f | 0x80);
        }
        to.write(rest);
        return to;
    }

    private static ByteArrayOutputStream prefixWithSize(byte[] body) {
        ByteArrayOutputStream sized = number(bytes(), body.length);
        sized.writeBytes(body);
        return sized;
    }

    /** Inserts metering code into function bodies. */
    private static final class Bodies {
        private final WasmModule parsed;
        private final int budget;
        private final Set<Integer> called = new HashSet<>();

        Bodies(WasmModule parsed, int budget) {
            this.parsed = parsed;
            this.budget = budget;
            for (int i = 0; i < parsed.codeSection().functionBodyCount(); i++) {
                recordCalledFunctions(parsed.codeSection().getFunctionBody(i).instructions());
            }
            for (Element element : parsed.elementSection().elements()) {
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
                    called.add((int) instruction.operand(0));
                }
            }
        }

        byte[] rewritten(byte[] section) throws ModuleException {
            ByteReader reader = new ByteReader(section);
            int functions = reader.length();
            ByteArrayOutputStream all = number(bytes(), functions);
            for (int i = 0; i < functions; i++) {
                int length = reader.length();
                int begin = reader.position();
                reader.part(length);
                all.writeBytes(prefixWithSize(meterFunction(section, begin, begin + length, i))
                        .toByteArray());
            }
            return all.toByteArray();
        }

        private byte[] meterFunction(byte[] section, int begin, int end, int function) throws ModuleException {
            FunctionBody code = parsed.codeSection().getFunctionBody(function);
            List<AnnotatedInstruction> instructions = code.instructions();
            // Chicory's instruction addresses are relative to the whole file, not to this section.
            int shift = instructions.get(instructions.size() - 1).address() + 1 - end;
            int first = instructions.get(0).address();
            TreeMap<Integer, Integer> prices = prices(instructions);
            int straight = Objects.requireNonNull(prices.remove(first));
            // Prepay the loop instructions that may never reach the global budget.
            int once = prices.isEmpty() ? straight : straight + CHUNK / 10;
            int counter = parsed.functionSection()
                            .getFunctionType(function, parsed.typeSection())
                            .params()
                            .size()
                    + code.localTypes().size();

            TreeMap<Integer, ByteArrayOutputStream> additions = new TreeMap<>();
            prices.forEach((loop, price) -> additions.put(loop, count(price, counter)));
            for (AnnotatedInstruction instruction : instructions) {
                if (isBulk(instruction.opcode())) {
                    payForBulk(
                            instruction.opcode(),
                            counter + 1,
                            additions.computeIfAbsent(instruction.address(), address -> bytes()));
                }
            }

            ByteArrayOutputStream body = bytes();
            int copied = first - shift;
            ByteReader locals = new ByteReader(Arrays.copyOfRange(section, begin, copied));
            number(body, (int) locals.number() + 1).writeBytes(locals.rest());
            with(body, 2, I32);
            if (called.contains(function) || straight > BULK) {
                payFor(writeSigned(with(bytes(), 0x41), once), body);
            }
            for (var addition : additions.entrySet()) {
                int at = addition.getKey() - shift;
                body.write(section, copied, at - copied);
                copied = at;
                body.writeBytes(addition.getValue().toByteArray());
            }
            body.write(section, copied, end - copied);
            return body.toByteArray();
        }

        /** Returns the cost of the function body and of each loop, keyed by the address of the first instruction. */
        private static TreeMap<Integer, Integer> prices(List<AnnotatedInstruction> body) {
            TreeMap<Integer, Integer> prices = new TreeMap<>();
            Deque<Integer> blocks = new ArrayDeque<>();
            int part = body.get(0).address();
            prices.put(part, CALL);
            for (int i = 0; i < body.size(); i++) {
                OpCode opcode = body.get(i).opcode();
                prices.merge(part, 1, (sum, more) -> Math.min(MAX_COST, sum + more));
                switch (opcode) {
                    case BLOCK, IF -> blocks.push(part);
                    case LOOP -> {
                        blocks.push(part);
                        part = body.get(i + 1).address();
                    }
                    case END -> part = blocks.isEmpty() ? part : blocks.pop();
                    default -> {}
                }
            }
            return prices;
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
        private void payForBulk(OpCode opcode, int length, ByteArrayOutputStream body) {
            if (opcode == OpCode.MEMORY_GROW) {
                payFor(writeSigned(bytes(0x41), BULK), body);
            } else {
                number(with(body, 0x22), length);
                payFor(with(number(bytes(0x20), length), 0x41, 3, 0x76), body);
            }
        }

        /** Emits {@code if ((counter += price) > CHUNK) { budget -= counter; counter = 0 }}, with a budget check. */
        private ByteArrayOutputStream count(int price, int counter) {
            ByteArrayOutputStream body = number(bytes(0x20), counter);
            writeSigned(with(body, 0x41), price).write(0x6a);
            number(with(body, 0x22), counter);
            with(writeSigned(with(body, 0x41), CHUNK), 0x4a, 0x04, 0x40);
            payFor(number(bytes(0x20), counter), body);
            number(with(body, 0x41, 0, 0x21), counter).write(0x0b);
            return body;
        }

        /** Emits {@code if ((budget -= amount) < 0) unreachable}. */
        private void payFor(ByteArrayOutputStream amount, ByteArrayOutputStream body) {
            number(with(body, 0x23), budget).writeBytes(amount.toByteArray());
            number(with(body, 0x6b, 0x24), budget);
            number(with(body, 0x23), budget);
            with(body, 0x41, 0, 0x48, 0x04, 0x40, 0x00, 0x0b);
        }
    }
}
