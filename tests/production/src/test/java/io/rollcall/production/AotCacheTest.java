package io.rollcall.production;

import static io.rollcall.production.Waits.waitFor;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.testing.process.ChildProcess;
import io.rollcall.testing.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import okhttp3.Request;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** Runs the commands of the page's Dockerfile without Docker. A folder stands for each stage of the image. */
@Tag("slow")
@DisabledOnOs(OS.WINDOWS)
class AotCacheTest {
    private static final String DOCKERFILE =
            ProductionPage.find("```dockerfile\n(.*?)```").replace("\\\n", "");

    private final int port = ServerProcess.freePort();

    @TempDir
    private Path folder;

    @Test
    void imageIsBuiltWithoutSecretsAndServesFromItsCache() throws IOException {
        Path image = buildImage();
        assertThat(folder.resolve("volume")).as("snapshots of the training run").doesNotExist();

        Path classLog = folder.resolve("classes.log");
        try (EmulatedNacos registry = new EmulatedNacos(folder)) {
            writeConfiguration(image, registry.replacements(false));
            String command = "JAVA_TOOL_OPTIONS='-XX:AOTMode=on -Xlog:class+load:file=%s::filecount=0' exec %s"
                    .formatted(classLog, entryPoint());
            try (ChildProcess process = start(image, command + " --spring.application.name=user-service")) {
                Workload application = new Container(process, port);
                process.writeLine(""); // Ends the application's warm-up.

                waitFor("a call to its own service")
                        .failFast(() -> assertThat(process.isAlive())
                                .as("running, with the output %s", process.lines())
                                .isTrue())
                        .untilAsserted(
                                () -> assertThat(application.get("/orders/7")).isEqualTo(new Workload.Reply(200, "7")));
            }
        }
        assertThat(Files.readAllLines(classLog))
                .filteredOn(line -> line.contains(" io.rollcall.Rollcall source: "))
                .singleElement()
                .asString()
                .endsWith("shared objects file");
    }

    private Path buildImage() throws IOException {
        assertThat(instructions("COPY")).containsExactly("target/*.jar app.jar", "--from=builder /builder/extracted .");
        List<String> commands = instructions("RUN");
        assertThat(commands).hasSize(2);

        Path builder = Files.createDirectory(folder.resolve("builder"));
        Files.copy(Application.MODULE.resolve("target/app-boot.jar"), builder.resolve("app.jar"));
        run(builder, commands.getFirst());

        Path image = Files.move(builder.resolve("extracted"), folder.resolve("app"));
        writeConfiguration(
                image,
                Map.of(
                        "10.0.0.5:8848", "127.0.0.1:1",
                        "10.0.0.6:8848", "127.0.0.1:2",
                        "/run/secrets", folder.resolve("missing").toString()));
        run(image, commands.getLast());
        return image;
    }

    /** Spring Boot reads the file in the working directory, which stands for the file in the jar. */
    private void writeConfiguration(Path image, Map<String, String> registryReplacements) {
        Map<String, String> replacements = new HashMap<>(registryReplacements);
        replacements.put("10.0.0.0/8", "127.0.0.1/32");
        replacements.put("/var/lib/order-service", folder.resolve("volume").toString());
        String server = "---\nserver: {address: 127.0.0.1, port: %d}\n".formatted(port);
        TextFiles.write(
                image.resolve("application.yaml"), ProductionPage.applicationYaml("Nacos", replacements) + server);
    }

    private static List<String> instructions(String keyword) {
        return DOCKERFILE
                .lines()
                .filter(line -> line.startsWith(keyword + " "))
                .map(line -> line.substring(keyword.length() + 1))
                .toList();
    }

    private static String entryPoint() {
        return String.join(
                " ", new JsonMapper().readValue(instructions("ENTRYPOINT").getFirst(), String[].class));
    }

    private static void run(Path directory, String command) {
        try (ChildProcess process = start(directory, command)) {
            waitFor(command).until(() -> !process.isAlive());
            assertThat(process.awaitExit())
                    .as("the exit code after %s", process.lines())
                    .isZero();
        }
    }

    private static ChildProcess start(Path directory, String command) {
        String script = "cd '%s' || exit; PATH=$JAVA_HOME/bin:$PATH; %s".formatted(directory, command);
        return ChildProcess.startScript(Path.of("/bin/sh"), "-c", script);
    }

    private static final class Container extends Workload {
        private final ChildProcess process;
        private final int port;

        Container(ChildProcess process, int port) {
            this.process = process;
            this.port = port;
        }

        @Override
        Request.Builder request(String path) {
            return new Request.Builder().url("http://127.0.0.1:" + port + path).header("Connection", "close");
        }

        @Override
        List<String> output() {
            return process.lines();
        }
    }
}
