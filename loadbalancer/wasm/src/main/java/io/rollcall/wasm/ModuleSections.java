package io.rollcall.wasm;

import com.dylibso.chicory.wasm.WasmWriter;
import com.dylibso.chicory.wasm.types.SectionId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeMap;

/**
 * Splits a module into sections and validates their sizes before Chicory parses them. Each count that the module
 * declares is checked against the actual bytes and against a total limit. These checks limit the memory that a module
 * can use. Imports are rejected, and custom sections such as debug information are dropped.
 */
final class ModuleSections {
    private static final byte[] BEGIN = {0, 'a', 's', 'm', 1, 0, 0, 0};
    /** The maximum total number of types, functions, variables, segments and table entries in a module. */
    private static final int MAX_DECLARED = 100_000;

    private static final int MAX_LOCALS = 10_000;
    /**
     * The maximum number of exports. The limit bounds memory use, because each export can add a column to the candidate
     * table or cause an error message.
     */
    private static final int MAX_EXPORTS = 256;

    private static final int MAX_PARAMETERS = 100;
    private static final int MAX_PROBLEMS = 10;
    /**
     * The id of the section that precedes the data count section in a file. All other sections appear in the order of
     * their ids.
     */
    private static final int DATA_COUNT_PLACE = 9;

    /** The sections, keyed by their position in the file. */
    private final TreeMap<Integer, Section> sections = new TreeMap<>();

    private int declared;

    private record Section(int id, byte[] contents) {}

    private ModuleSections() {}

    static ModuleSections of(byte[] file) throws ModuleException {
        if (file.length < BEGIN.length || !Arrays.equals(BEGIN, 0, BEGIN.length, file, 0, BEGIN.length)) {
            throw new ModuleException("module: begins with " + begin(file)
                    + " (expected: 00 61 73 6d 01 00 00 00, a WebAssembly module in binary form). Next: compile the "
                    + "source, such as by wat2wasm or asc");
        }
        ModuleSections found = new ModuleSections();
        ByteReader reader = new ByteReader(file);
        reader.part(BEGIN.length);
        while (reader.hasMore()) {
            int id = reader.next();
            byte[] contents = reader.part(reader.length()).rest();
            if (id != SectionId.CUSTOM) {
                found.check(id, new ByteReader(contents));
                if (found.sections.putIfAbsent(place(id), new Section(id, contents)) != null) {
                    throw new ModuleException("module: section " + id + " is there twice (expected: once)");
                }
            }
        }
        return found;
    }

    private static String begin(byte[] file) {
        return file.length == 0 ? "nothing" : HexFormat.ofDelimiter(" ").formatHex(file, 0, Math.min(8, file.length));
    }

    private static int place(int id) {
        return id == SectionId.DATA_COUNT ? 2 * DATA_COUNT_PLACE + 1 : 2 * id;
    }

    byte[] contents(int id) {
        Section section = sections.get(place(id));
        return section == null ? new byte[] {0} : section.contents();
    }

    void replace(int id, byte[] contents) {
        sections.put(place(id), new Section(id, contents));
    }

    byte[] toBytes() {
        WasmWriter writer = new WasmWriter();
        sections.values().forEach(section -> writer.writeSection(section.id(), section.contents()));
        return writer.bytes();
    }

    private void check(int id, ByteReader section) throws ModuleException {
        switch (id) {
            case SectionId.TYPE -> checkTypes(section);
            case SectionId.IMPORT -> checkImports(section);
            case SectionId.FUNCTION, SectionId.GLOBAL -> declare(section.length());
            case SectionId.TABLE -> checkTables(section);
            case SectionId.MEMORY -> checkMemories(section);
            case SectionId.EXPORT -> checkExports(section);
            case SectionId.ELEMENT -> checkElements(section);
            case SectionId.CODE -> checkLocals(section);
            case SectionId.DATA -> checkData(section);
            case SectionId.START, SectionId.DATA_COUNT -> {}
            default ->
                throw new ModuleException("module: section " + id + " (expected: WebAssembly 2.0, without exceptions). "
                        + "Next: build without --enable exception-handling");
        }
    }

    private int declare(long count) throws ModuleException {
        declared = atMost(MAX_DECLARED, declared + count, "types, functions, variables, segments and table entries");
        return (int) count;
    }

    private static int atMost(int most, long count, String what) throws ModuleException {
        if (count > most) {
            throw new ModuleException(what + ": " + count + " (expected: at most " + most + ")");
        }
        return (int) count;
    }

    private void checkTypes(ByteReader section) throws ModuleException {
        for (int types = declare(section.length()); types > 0; types--) {
            if (section.next() != 0x60) {
                throw new ModuleException(
                        "module: a type that is not a function type (expected: WebAssembly 2.0). Next: build "
                                + "without --enable gc");
            }
            section.part(atMost(MAX_PARAMETERS, section.length(), "parameters of a function"));
            section.part(atMost(MAX_PARAMETERS, section.length(), "results of a function"));
        }
    }

    private static void checkImports(ByteReader section) throws ModuleException {
        List<String> problems = new ArrayList<>();
        for (int imports = section.length(); imports > 0 && problems.size() < MAX_PROBLEMS; imports--) {
            String name = section.text() + "." + section.text();
            problems.add("import: " + name + " (expected: no imports, because strategies are sandboxed). Next: "
                    + instead(name));
            int kind = section.next();
            if (kind == 0) {
                section.skipNumber();
            } else {
                break; // This parser can only skip function imports. The module is rejected anyway.
            }
        }
        if (!problems.isEmpty()) {
            throw new ModuleException(problems);
        }
    }

    private static String instead(String name) {
        if (name.equals("env.abort")) {
            return "build with asc's option --use abort=";
        }
        if (name.equals("env.memory")) {
            return "build with a memory of its own: without asc's --importMemory, or wasm-ld's --import-memory";
        }
        if (name.equals("env.seed")) {
            return "use the argument random of rc_pick, instead of Math.random()";
        }
        if (name.startsWith("wasi_")) {
            return "build without WASI: clang --target=wasm32 -nostdlib, rustc --target wasm32-unknown-unknown";
        }
        return "remove the code that uses this import, or define it in the module";
    }

    private void checkTables(ByteReader section) throws ModuleException {
        for (int tables = declare(section.length()); tables > 0; tables--) {
            int type = section.next();
            if (type != 0x70 && type != 0x6f) {
                throw new ModuleException("module: a table of type " + type + " (expected: WebAssembly 2.0)");
            }
            declare(leastSize(section));
        }
    }

    private static void checkMemories(ByteReader section) throws ModuleException {
        if (atMost(1, section.length(), "memories") == 1) {
            atMost(ModuleAbi.MAX_PAGES, leastSize(section), "initial memory pages of 64 KiB");
        }
    }

    /** Reads the initial size of a table or memory, and skips its maximum size. */
    private static long leastSize(ByteReader section) throws ModuleException {
        int kind = atMost(1, section.next(), "kind of a table's or memory's size");
        long least = section.number();
        if (kind == 1) {
            section.skipNumber();
        }
        return least;
    }

    private static void checkExports(ByteReader section) throws ModuleException {
        for (int exports = atMost(MAX_EXPORTS, section.length(), "exports"); exports > 0; exports--) {
            section.skipBytes();
            section.next();
            section.skipNumber();
        }
    }

    private void checkElements(ByteReader section) throws ModuleException {
        for (int segments = declare(section.length()); segments > 0; segments--) {
            int kind = section.next();
            boolean active = (kind & 1) == 0;
            if (active && (kind & 2) != 0) {
                section.skipNumber();
            }
            if (active) {
                skipExpression(section);
            }
            if ((kind & 3) != 0) {
                section.next();
            }
            for (int entries = declare(section.length()); entries > 0; entries--) {
                if ((kind & 4) != 0) {
                    skipExpression(section);
                } else {
                    section.skipNumber();
                }
            }
        }
    }

    private void checkData(ByteReader section) throws ModuleException {
        for (int segments = declare(section.length()); segments > 0; segments--) {
            int kind = section.next();
            if (kind == 2) {
                section.skipNumber();
            }
            if (kind != 1) {
                skipExpression(section);
            }
            section.skipBytes();
        }
    }

    private void checkLocals(ByteReader section) throws ModuleException {
        for (int functions = section.length(); functions > 0; functions--) {
            ByteReader body = section.part(section.length());
            long locals = 0;
            for (int groups = body.length(); groups > 0; groups--) {
                locals += body.number();
                body.next();
            }
            declare(atMost(MAX_LOCALS, locals, "variables of a function"));
        }
    }

    /** Skips a constant expression. */
    private static void skipExpression(ByteReader section) throws ModuleException {
        for (int opcode = section.next(); opcode != 0x0b; opcode = section.next()) {
            switch (opcode) {
                case 0x23, 0x41, 0x42, 0xd0, 0xd2 -> section.skipNumber();
                case 0x43 -> section.part(4);
                case 0x44 -> section.part(8);
                case 0x6a, 0x6b, 0x6c, 0x7c, 0x7d, 0x7e -> {}
                default ->
                    throw new ModuleException("module: instruction " + Integer.toHexString(opcode)
                            + " in a constant expression (expected: WebAssembly 2.0)");
            }
        }
    }
}
