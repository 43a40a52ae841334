package io.rollcall.docs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.testing.process.SourceFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code .ci/nightly --affected} in a new Git repository, so that the project's history is not needed. */
@DisabledOnOs(OS.WINDOWS)
@Tag("process")
class AffectedStepsTest {
    private static final Path ROOT = Path.of("../..");
    private static final String MAPPING = ".ci/affected-steps";
    private static final Pattern PAGE = Pattern.compile("(?<=\"\\.\\./\\.\\./)docs/[^\"]+");
    /** No slow suite tests these modules. {@code .ci/run} has all their tests. */
    private static final List<String> MODULES_WITHOUT_STEP = List.of("mock-registry/junit");

    @TempDir
    private Path repository;

    private record Result(int exitCode, List<String> lines) {}

    @BeforeEach
    void createRepository() throws Exception {
        Files.createDirectory(repository.resolve(".ci"));
        Files.copy(ROOT.resolve(".ci/nightly"), repository.resolve(".ci/nightly"));
        Files.copy(ROOT.resolve(MAPPING), repository.resolve(MAPPING));
        run("git", "init");
        commit();
    }

    @Test
    void mainCodeOfEachModuleSelectsStep() throws Exception {
        List<String> modulesWithoutStep = new ArrayList<>();
        for (Path pom : SourceFiles.findIn(ROOT, "pom\\.xml")) {
            String module = ROOT.relativize(pom.getParent()).toString();
            if (Files.isDirectory(pom.resolveSibling("src/main"))
                    && stepsAfterAdding(module + "/src/main/java/Added.java").isEmpty()) {
                modulesWithoutStep.add(module);
            }
        }

        assertThat(modulesWithoutStep)
                .as("a module needs a line in %s, or else an entry in MODULES_WITHOUT_STEP", MAPPING)
                .containsExactlyInAnyOrderElementsOf(MODULES_WITHOUT_STEP);
    }

    @Test
    void eachSlowTestSelectsStep() throws Exception {
        List<String> slowTests = new ArrayList<>();
        for (Path source : SourceFiles.findIn(ROOT, ".*(Test|Contract)\\.java")) {
            if (Files.readString(source).contains("@Tag(\"slow\")")) {
                slowTests.add(ROOT.relativize(source).toString());
            }
        }

        assertThat(slowTests).isNotEmpty();
        for (String test : slowTests) {
            assertThat(stepsAfterAdding(test))
                    .as("%s needs a line in %s, with the step that runs it", test, MAPPING)
                    .isNotEmpty();
        }
    }

    @Test
    void pageThatSlowSuiteReadsSelectsStepOfThatSuite() throws Exception {
        Map<String, Path> suitesByPage = new TreeMap<>();
        for (Path source : SourceFiles.findIn(ROOT, ".*Test\\.java")) {
            String code = Files.readString(source);
            if (code.lines().anyMatch("@Tag(\"slow\")"::equals)) {
                PAGE.matcher(code).results().forEach(page -> suitesByPage.put(page.group(), source));
            }
        }

        assertThat(suitesByPage).isNotEmpty();
        for (String page : suitesByPage.keySet()) {
            String suite = ROOT.relativize(suitesByPage.get(page)).toString();
            assertThat(stepsAfterAdding(page))
                    .as("%s needs a line in %s, with the step that runs %s", page, MAPPING, suite)
                    .containsAnyElementsOf(stepsAfterAdding(suite));
        }
    }

    @Test
    void mappingNamesExactlyTheExistingSteps() throws Exception {
        List<String> steps = run("bash", ".ci/nightly", "--list").stream()
                .skip(1)
                .map(line -> line.split(" ")[0])
                .toList();
        Set<String> mappedSteps = new TreeSet<>();
        readMapping().forEach(words -> mappedSteps.addAll(words.subList(1, words.size())));

        assertThat(mappedSteps.stream().filter(step -> !steps.contains(step)))
                .as("steps in %s that .ci/nightly does not have", MAPPING)
                .isEmpty();
        assertThat(steps.stream().filter(step -> !mappedSteps.contains(step)))
                .as("steps of .ci/nightly that need a line in %s", MAPPING)
                .isEmpty();
    }

    @Test
    void mappingNamesOnlyExistingPaths() throws IOException {
        assertThat(readMapping().stream()
                        .map(words -> words.get(0).replaceFirst("[^/]*\\*.*", ""))
                        .filter(path -> !Files.exists(ROOT.resolve(path))))
                .as("paths in %s that do not exist", MAPPING)
                .isEmpty();
    }

    @Test
    void printsStepsOfAllChangedFilesOnce() throws Exception {
        assertThat(stepsAfterAdding("registries/dns/A.java", "registries/gossip/A.java", "registries/etcd/A.java"))
                .containsExactly("etcd", "other-backends");
    }

    @Test
    void movedFileSelectsStepsOfBothPaths() throws Exception {
        stepsAfterAdding("registries/etcd/A.java");
        run("git", "mv", "registries/etcd", "registries/consul");

        assertThat(stepsAfterAdding()).containsExactly("consul", "etcd");
    }

    @Test
    void failsIfRangeDoesNotExist() throws Exception {
        Result result = execute("bash", ".ci/nightly", "--affected", "unknown...HEAD");

        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.lines())
                .endsWith("RANGE: unknown...HEAD (expected: a Git range, such as origin/main...HEAD)");
    }

    /** Without the message, a forgotten commit would look like a change that needs no step. */
    @Test
    void reportsRangeWithoutChanges() throws Exception {
        assertThat(run("bash", ".ci/nightly", "--affected", "HEAD...HEAD"))
                .singleElement()
                .asString()
                .startsWith("No file changed in HEAD...HEAD. Next: commit your changes");
    }

    @Test
    void rejectsRangeGivenAsTwoArguments() throws Exception {
        Result result = execute("bash", ".ci/nightly", "--affected", "HEAD", "main");

        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.lines())
                .containsExactly("RANGE: HEAD main (expected: a Git range, such as origin/main...HEAD)");
    }

    /** Returns the words of each line: a pattern, and then its steps. */
    private static List<List<String>> readMapping() throws IOException {
        return Files.readAllLines(ROOT.resolve(MAPPING)).stream()
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .map(line -> List.of(line.split(" +")))
                .toList();
    }

    private List<String> stepsAfterAdding(String... files) throws Exception {
        for (String file : files) {
            Files.createDirectories(repository.resolve(file).getParent());
            Files.writeString(repository.resolve(file), file, CREATE, APPEND);
        }
        commit();
        return run("bash", ".ci/nightly", "--affected", "HEAD^..HEAD");
    }

    private void commit() throws Exception {
        run("git", "add", "--all");
        run("git", "-c", "user.name=Test", "-c", "user.email=test@example.com", "commit", "--message=Change");
    }

    private List<String> run(String... command) throws Exception {
        Result result = execute(command);
        assertThat(result.exitCode())
                .as("%s: %s", List.of(command), result.lines())
                .isZero();
        return result.lines();
    }

    private Result execute(String... command) throws Exception {
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(repository.toFile()).redirectErrorStream(true);
        // Inside a Git hook, GIT_DIR would select the project's repository. The user's settings could sign commits.
        builder.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
        builder.environment().put("GIT_CONFIG_GLOBAL", "/dev/null");
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        return new Result(process.waitFor(), output.lines().toList());
    }
}
