package io.rollcall.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.cli.Main;
import io.rollcall.testing.process.Prerequisite;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** What a reader of docs/guides/wasm.md saves and types, word for word and in its order. */
@DisabledOnOs(OS.WINDOWS)
@Tag("process")
class WasmPageTest {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    /** AssemblyScript's compiler is itself WebAssembly, which Node.js would optimise for longer than it runs. */
    private static final String QUICK_START =
            "--import=data:text/javascript,import%20v8%20from'v8';v8.setFlagsFromString('--liftoff-only')";

    @TempDir
    private Path clone;

    private final String page = Files.readString(ROOT.resolve("docs/guides/wasm.md"));

    WasmPageTest() throws IOException {}

    @Test
    void guideCommandsFindAndFixMistake() throws Exception {
        List<String> blocks = blocks("");
        String[] install = blocks.get(0).split("(?<=\n)", 2);
        String output = blocks.get(1);
        copySamples();
        Files.writeString(
                clone.resolve("loadbalancer/wasm/samples/turns.ts"),
                blocks("ts").get(0));
        String installOutput = run(install[0]);
        Prerequisite.requireFile(
                clone.resolve("loadbalancer/wasm/samples/node_modules/.bin/asc"),
                "install Node.js 26, and go online once. npm printed: " + installOutput);

        String actualOutput = run(install[1] + blocks.get(2));

        assertThat(actualOutput)
                .contains(output)
                .contains("turns.wasm works: strategy wasm:/")
                .endsWith("exit 0\n");
    }

    private List<String> blocks(String language) {
        return Pattern.compile("(?ms)^```(\\w*)\\n(.*?)^```$")
                .matcher(page)
                .results()
                .filter(block -> block.group(1).equals(language))
                .map(block -> block.group(2))
                .toList();
    }

    /** A clone, as far as the commands need it: the script would build what this test runs in. */
    private void copySamples() throws IOException {
        Path samples = Files.createDirectories(clone.resolve("loadbalancer/wasm/samples"));
        try (Stream<Path> files = Files.list(ROOT.resolve("loadbalancer/wasm/samples"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.copy(file, samples.resolve(file.getFileName()));
            }
        }
        String java = ProcessHandle.current().info().command().orElse("java");
        Path script = Files.writeString(
                clone.resolve("rollcall"),
                "#!/usr/bin/env bash\nexec " + java + " -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp '"
                        + System.getProperty("java.class.path") + "' " + Main.class.getName() + " \"$@\"\n");
        assertThat(script.toFile().setExecutable(true)).isTrue();
    }

    private String run(String commands) throws IOException {
        ProcessBuilder bash = new ProcessBuilder("bash", "-c", commands + "\necho exit $?")
                .directory(clone.toFile())
                .redirectErrorStream(true);
        bash.environment().put("PATH", clone + ":" + System.getenv("PATH"));
        bash.environment().put("npm_config_prefer_offline", "true");
        bash.environment().put("NODE_OPTIONS", QUICK_START);
        return new String(bash.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
}
