package io.rollcall.wasm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** These modules have about ten bytes, but would make a naive parser allocate a million entries. */
class ModuleSectionsTest {
    private static final String MILLION = "c0843d";
    private static final String PREAMBLE = "0061736d01000000";

    /**
     * Fault: A 16-byte WebAssembly module declares a 1 GB name, and the parser allocates that much memory (seen with
     * Chicory 1.7.5).
     */
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a section of a million bytes,       01 MILLION",
        "a million types,                    01 03 MILLION",
        "a type with a million parameters,   01 05 01 60 MILLION",
        "a million exports,                  07 03 MILLION",
        "an export's name of a million bytes, 07 04 01 MILLION",
        "a million segments of a table,      09 03 MILLION",
        "a segment with a million functions, 09 08 01 00 41 00 0b MILLION",
        "a million functions,                0a 03 MILLION",
        "a function of a million bytes,      0a 04 01 MILLION",
        "a million segments of data,         0b 03 MILLION",
        "a segment with a million bytes,     0b 08 01 00 41 00 0b MILLION"
    })
    void rejectsDeclaredSizeBeyondEndOfFile(String claim, String section) {
        assertThatExceptionOfType(ModuleException.class)
                .isThrownBy(() -> ModuleSections.of(file(section)))
                .withMessageMatching(
                        "module: a length of 1000000 at byte \\d+ \\(expected: at most \\d+, as many bytes as follow\\)");
    }

    @ParameterizedTest(name = "{1}")
    @CsvSource({
        "0a 08 01 06 01 MILLION 7f 0b, variables of a function: 1000000 (expected: at most 10000)",
        "04 06 01 70 00 MILLION, 'types, functions, variables, segments and table entries: 1000001 (expected: at most 100000)'",
        "04 04 01 70 02 00, kind of a table's or memory's size: 2 (expected: at most 1)",
        "05 05 02 00 01 00 01, memories: 2 (expected: at most 1)",
        "05 03 01 00 41, initial memory pages of 64 KiB: 65 (expected: at most 64)"
    })
    void rejectsSmallModuleThatReservesTooMuch(String section, String reason) {
        assertThatExceptionOfType(ModuleException.class)
                .isThrownBy(() -> ModuleSections.of(file(section)))
                .withMessage(reason);
    }

    /** Uses eleven tables, or eleven functions, with 9,200 entries each. */
    @ParameterizedTest
    @CsvSource({"04, 70 00 f0 47", "0a, 05 01 f0 47 7f 0b"})
    void appliesLimitsToTotals(String id, String entry) {
        String size = String.format("%02x", 1 + 11 * entry.replace(" ", "").length() / 2);

        assertThatExceptionOfType(ModuleException.class)
                .isThrownBy(() -> ModuleSections.of(file(id + size + "0b" + entry.repeat(11))))
                .withMessageStartingWith("types, functions, variables, segments and table entries: 10")
                .withMessageEndingWith("(expected: at most 100000)");
    }

    @Test
    void reportsAtMostTenProblems() {
        String imports = "01 61 01 62 00 00".repeat(20);

        assertThatExceptionOfType(ModuleException.class)
                .isThrownBy(() -> ModuleSections.of(file("02 79 14" + imports)))
                .satisfies(exception -> assertThat(exception.problems()).hasSize(10));
        assertThatExceptionOfType(ModuleException.class)
                .isThrownBy(() -> ModuleSections.of(file("07 87 08 81 02" + "01 61 00 00".repeat(257) + "00")))
                .withMessage("exports: 257 (expected: at most 256)");
    }

    private static byte[] file(String section) {
        return HexFormat.of()
                .parseHex((PREAMBLE + section).replace("MILLION", MILLION).replace(" ", ""));
    }
}
