package io.rollcall.testing.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.opentest4j.AssertionFailedError;
import org.opentest4j.TestAbortedException;

@DisabledOnOs(OS.WINDOWS)
@DisabledIfSystemProperty(named = "maven.offline", matches = "true")
@Tag("process")
class PrerequisiteTest {
    @TempDir
    private Path folder;

    private String script(String lines) throws IOException {
        Path script = Files.writeString(folder.resolve("install"), "#!/bin/sh\n" + lines);
        assertThat(script.toFile().setExecutable(true)).isTrue();
        return script.toString();
    }

    @Test
    void installsMissingProgramIntoLookupFolder() throws IOException {
        Path program = folder.resolve("server");

        assertThat(Prerequisite.program(program, script("touch $WHERE/server"), Map.of("WHERE", folder.toString())))
                .isEqualTo(program)
                .exists();
    }

    @Test
    void skipsAllTestsAfterOneFailedInstall() throws IOException {
        String script = script("echo . >> " + folder + "/attempts; echo no network; exit 1");

        for (int test = 0; test < 2; test++) {
            assertThatThrownBy(() -> Prerequisite.program(folder.resolve("server"), script))
                    .isInstanceOfAny(TestAbortedException.class, AssertionFailedError.class)
                    .hasMessageEndingWith("server: no network. Next: " + script);
        }
        assertThat(folder.resolve("attempts")).hasContent(".");
    }

    /** In a static field, a missing program would cause an error instead of a skip, and only on some machines. */
    @Test
    void rejectsStaticFieldEvenIfProgramIsInstalled() {
        assertThatThrownBy(() -> Set.of(InStaticField.PROGRAM))
                .isInstanceOf(ExceptionInInitializerError.class)
                .hasRootCauseInstanceOf(IllegalStateException.class);
    }

    private static final class InStaticField {
        static final Path PROGRAM = Prerequisite.requireFile(Path.of("pom.xml"), "git checkout pom.xml");
    }
}
