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
    private static final byte[] HEADER = {0, 'a', 's', 'm', 1, 0, 0, 0};
    /** The maximum total number of types, functions, variables, segments and table entries in a module. */
    private static final int MAX_DECLARATIONS = 100_000;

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

    private int declarations;

    private record Section(int id, byte[] contents) {}

    private ModuleSections() {}

    static ModuleSections of(byte[] file) throws ModuleException {
        if (file.length < HEADER.length || !Arrays.equals(HEADER, 0, HEADER.length, file, 0, HEADER.length)) {
            throw new ModuleException("module: begins with " + formatHeader(file)
                    + " (expected: 00 61 73 6d 01 00 00 00, a WebAssembly module in binary form). Next: compile the "
                    + "source, such as by wat2wasm or asc");
        }
        ModuleSections result = new ModuleSections();
        ByteReader reader = new ByteReader(file);
        reader.readSlice(HEADER.length);
        while (reader.hasMore()) {
            int id = reader.readByte();
            byte[] contents = reader.readSlice(reader.readLength()).readRemaining();
            if (id != SectionId.CUSTOM) {
                result.checkSection(id, new ByteReader(contents));
                if (result.sections.putIfAbsent(positionOf(id), new Section(id, contents)) != null) {
                    throw new ModuleException("module: section " + id + " is there twice (expected: once)");
                }
            }
        }
        return result;
    }

    private static String formatHeader(byte[] file) {
        return file.length == 0 ? "nothing" : HexFormat.ofDelimiter(" ").formatHex(file, 0, Math.min(8, file.length));
    }

    private static int positionOf(int id) {
        return id == SectionId.DATA_COUNT ? 2 * DATA_COUNT_PLACE + 1 : 2 * id;
    }

    byte[] contents(int id) {
        Section section = sections.get(positionOf(id));
        return section == null ? new byte[] {0} : section.contents();
    }

    void replace(int id, byte[] contents) {
        sections.put(positionOf(id), new Section(id, contents));
    }

    byte[] toBytes() {
        WasmWriter writer = new WasmWriter();
        sections.values().forEach(section -> writer.writeSection(section.id(), section.contents()));
        return writer.bytes();
    }

    private void checkSection(int id, ByteReader section) throws ModuleException {
        switch (id) {
            case SectionId.TYPE -> checkTypes(section);
            case SectionId.IMPORT -> checkImports(section);
            case SectionId.FUNCTION, SectionId.GLOBAL -> countDeclarations(section.readLength());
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

    private int countDeclarations(long count) throws ModuleException {
        declarations = requireAtMost(
                MAX_DECLARATIONS, declarations + count, "types, functions, variables, segments and table entries");
        return (int) count;
    }

    private static int requireAtMost(int max, long count, String description) throws ModuleException {
        if (count > max) {
            throw new ModuleException(description + ": " + count + " (expected: at most " + max + ")");
        }
        return (int) count;
    }

    private void checkTypes(ByteReader section) throws ModuleException {
        for (int types = countDeclarations(section.readLength()); types > 0; types--) {
            if (section.readByte() != 0x60) {
                throw new ModuleException(
                        "module: a type that is not a function type (expected: WebAssembly 2.0). Next: build "
                                + "without --enable gc");
            }
            section.readSlice(requireAtMost(MAX_PARAMETERS, section.readLength(), "parameters of a function"));
            section.readSlice(requireAtMost(MAX_PARAMETERS, section.readLength(), "results of a function"));
        }
    }

    private static void checkImports(ByteReader section) throws ModuleException {
        List<String> problems = new ArrayList<>();
        for (int imports = section.readLength(); imports > 0 && problems.size() < MAX_PROBLEMS; imports--) {
            String name = section.readString() + "." + section.readString();
            problems.add("import: " + name + " (expected: no imports, because strategies are sandboxed). Next: "
                    + adviceForImport(name));
            int kind = section.readByte();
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

    private static String adviceForImport(String name) {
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
        for (int tables = countDeclarations(section.readLength()); tables > 0; tables--) {
            int type = section.readByte();
            if (type != 0x70 && type != 0x6f) {
                throw new ModuleException("module: a table of type " + type + " (expected: WebAssembly 2.0)");
            }
            countDeclarations(readInitialSize(section));
        }
    }

    private static void checkMemories(ByteReader section) throws ModuleException {
        if (requireAtMost(1, section.readLength(), "memories") == 1) {
            requireAtMost(ModuleAbi.MAX_PAGES, readInitialSize(section), "initial memory pages of 64 KiB");
        }
    }

    /** Reads the initial size of a table or memory, and skips its maximum size. */
    private static long readInitialSize(ByteReader section) throws ModuleException {
        int kind = requireAtMost(1, section.readByte(), "kind of a table's or memory's size");
        long initialSize = section.readNumber();
        if (kind == 1) {
            section.skipNumber();
        }
        return initialSize;
    }

    private static void checkExports(ByteReader section) throws ModuleException {
        for (int exports = requireAtMost(MAX_EXPORTS, section.readLength(), "exports"); exports > 0; exports--) {
            section.skipBytes();
            section.readByte();
            section.skipNumber();
        }
    }

    private void checkElements(ByteReader section) throws ModuleException {
        for (int segments = countDeclarations(section.readLength()); segments > 0; segments--) {
            int kind = section.readByte();
            boolean active = (kind & 1) == 0;
            if (active && (kind & 2) != 0) {
                section.skipNumber();
            }
            if (active) {
                skipExpression(section);
            }
            if ((kind & 3) != 0) {
                section.readByte();
            }
            for (int entries = countDeclarations(section.readLength()); entries > 0; entries--) {
                if ((kind & 4) != 0) {
                    skipExpression(section);
                } else {
                    section.skipNumber();
                }
            }
        }
    }

    private void checkData(ByteReader section) throws ModuleException {
        for (int segments = countDeclarations(section.readLength()); segments > 0; segments--) {
            int kind = section.readByte();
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
        for (int functions = section.readLength(); functions > 0; functions--) {
            ByteReader body = section.readSlice(section.readLength());
            long locals = 0;
            for (int groups = body.readLength(); groups > 0; groups--) {
                locals += body.readNumber();
                body.readByte();
            }
            countDeclarations(requireAtMost(MAX_LOCALS, locals, "variables of a function"));
        }
    }

    /** Skips a constant expression. */
    private static void skipExpression(ByteReader section) throws ModuleException {
        for (int opcode = section.readByte(); opcode != 0x0b; opcode = section.readByte()) {
            switch (opcode) {
                case 0x23, 0x41, 0x42, 0xd0, 0xd2 -> section.skipNumber();
                case 0x43 -> section.readSlice(4);
                case 0x44 -> section.readSlice(8);
                case 0x6a, 0x6b, 0x6c, 0x7c, 0x7d, 0x7e -> {}
                default ->
                    throw new ModuleException("module: instruction " + Integer.toHexString(opcode)
                            + " in a constant expression (expected: WebAssembly 2.0)");
            }
        }
    }
}
