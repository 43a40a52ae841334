package io.rollcall.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the ./rollcall script. CI tests its build step separately, in a clean clone. */
@DisabledOnOs(OS.WINDOWS)
class ScriptTest {
    private static final Path SCRIPT = Path.of("../..", "rollcall");

    @TempDir
    private Path home;

    @Test
    @Tag("process")
    void isExecutableAndParses() throws Exception {
        assertThat(SCRIPT).isExecutable();

        Process bash = new ProcessBuilder("bash", "-n", SCRIPT.toString())
                .redirectErrorStream(true)
                .start();
        assertThat(new String(bash.getInputStream().readAllBytes(), UTF_8)).isEmpty();
        assertThat(bash.waitFor()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"1.8.0_452", "17.0.15+6", "24+36"})
    @Tag("process")
    void rejectsOldJava(String version) throws Exception {
        installProgram("java", "openjdk full version \"" + version + "\"");

        assertThat(runFailingCopy()).contains(version, "(expected: 25 or newer). Next: install JDK 25");
    }

    @Test
    @Tag("process")
    void rejectsOldMaven() throws Exception {
        installProgram("java", "openjdk full version \"25.0.1+8\"");
        installProgram("mvn", "Apache Maven 3.9.11");

        assertThat(runFailingCopy()).contains("mvn: 3.9.11 (expected: 3.10 or newer)");
    }

    private void installProgram(String name, String output) throws IOException {
        Path program = Files.createDirectories(home.resolve("bin")).resolve(name);
        Files.writeString(program, "#!/bin/sh\necho '" + output + "'\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
    }

    /** Runs a copy of the script in a folder without a build, and returns its output. */
    private String runFailingCopy() throws Exception {
        Path copy = Files.copy(SCRIPT, home.resolve("rollcall"));
        ProcessBuilder builder = new ProcessBuilder("bash", copy.toString(), "--help").redirectErrorStream(true);
        builder.environment().put("JAVA_HOME", home.toString());
        builder.environment().put("PATH", home.resolve("bin") + ":" + System.getenv("PATH"));
        Process bash = builder.start();
        String output = new String(bash.getInputStream().readAllBytes(), UTF_8);
        assertThat(bash.waitFor()).as(output).isOne();
        return output;
    }

    @Test
    void endsInExecSoThatASignalReachesTheProcess() throws Exception {
        assertThat(Files.readString(SCRIPT)).containsPattern("exec \"\\$java\" [^\n]*-jar [^\n]*\n\\z");
    }
}
