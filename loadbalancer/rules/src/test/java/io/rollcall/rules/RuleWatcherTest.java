package io.rollcall.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.testing.process.FileForm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Rules that change while an application runs. */
class RuleWatcherTest {
    private static final String RANDOM = "services: {a: {strategy: random}}";
    private static final String ROUND_ROBIN = "services: {a: {strategy: round-robin}}";

    @TempDir
    Path folder;

    private final ManualScheduler scheduler = new ManualScheduler();
    private final List<String> appliedStrategies = new ArrayList<>();
    private final List<String> errors = new ArrayList<>();
    private Path file;

    @BeforeEach
    void writeInitialRules() throws IOException {
        file = Files.writeString(folder.resolve("rules.yaml"), RANDOM);
    }

    @Test
    void builderRejectsNullAndNamesTheMethod() {
        RuleWatcher.Builder builder = RuleWatcher.builder(file);

        assertThatThrownBy(() -> builder.caller(null)).hasMessage("caller");
        assertThatThrownBy(() -> builder.base(null)).hasMessage("base");
        assertThatThrownBy(() -> builder.interval(null)).hasMessage("interval");
        assertThatThrownBy(() -> builder.scheduler(null)).hasMessage("scheduler");
        assertThatThrownBy(() -> builder.onRules(null)).hasMessage("onRules");
        assertThatThrownBy(() -> builder.onInvalidRules(null)).hasMessage("onInvalidRules");
    }

    @Test
    void deliversInitialRulesImmediately() {
        startWatcher();

        assertThat(appliedStrategies).containsExactly("random");
    }

    @Test
    void appliesChangeOnceFileIsStable() throws IOException {
        startWatcher();
        Files.writeString(file, ROUND_ROBIN.substring(0, 20));
        scheduler.runTask();
        Files.writeString(file, ROUND_ROBIN);
        scheduler.runTask();
        assertThat(appliedStrategies).containsExactly("random");

        scheduler.runTask();
        scheduler.runTask();

        assertThat(appliedStrategies).containsExactly("random", "round-robin");
        assertThat(errors).isEmpty();
    }

    @Test
    void reportsInvalidDocumentOnceAndKeepsOldRules() throws IOException {
        RuleWatcher watcher = startWatcher();
        Files.writeString(file, "services: {a: {strategy: best}}");
        poll(5);

        assertThat(errors).singleElement().asString().contains(":1:26: services.a.strategy: \"best\"");
        assertThat(appliedStrategies).containsExactly("random");
        assertThat(watcher.current()).isNotNull().hasToString(file + " [a]");
    }

    @ParameterizedTest
    @EnumSource(names = {"BYTE_ORDER_MARK", "UTF_16_LITTLE_ENDIAN", "UTF_16_BIG_ENDIAN", "EMOJI"})
    void appliesEveryEncodingAfterTwoReads(FileForm form) throws IOException {
        startWatcher();

        form.write(file, "# REMARK\n" + ROUND_ROBIN + "\n");
        poll(2);

        assertThat(appliedStrategies).containsExactly("random", "round-robin");
    }

    @Test
    void reportsUnexpectedExceptionAsRejection() throws IOException {
        RuleWatcher.builder(file)
                .scheduler(scheduler)
                .base(service -> Optional.of(ServicePolicy.defaults())
                        .filter(policy -> service.equals("a"))
                        .orElseThrow())
                .onInvalidRules(e -> errors.add(e.getMessage()))
                .build()
                .start();

        Files.writeString(file, "services: {b: {strategy: random}}");
        poll(4);

        assertThat(errors).singleElement().asString().contains("rules.yaml", "NoSuchElementException");
    }

    @Test
    void reportsEachInvalidDocument() throws IOException {
        startWatcher();
        Files.writeString(file, "services: []");
        poll(2);
        Files.writeString(file, "services: 1\n");
        poll(2);

        assertThat(errors).hasSize(2);
    }

    @Test
    void keepsRulesAndReportsTemporarilyMissingFile() throws IOException {
        startWatcher();
        Files.delete(file);
        poll(3);
        assertThat(errors).singleElement().asString().contains("cannot be read");

        Files.writeString(file, ROUND_ROBIN);
        poll(3);

        assertThat(appliedStrategies).containsExactly("random", "round-robin");
    }

    private void startWithFailingConsumer(Runnable failingAction) {
        RuleWatcher.builder(file)
                .scheduler(scheduler)
                .onRules(document -> {
                    appliedStrategies.add(strategy(document));
                    failingAction.run();
                })
                .build()
                .start();
    }

    @Test
    void deliversNextChangeAfterConsumerThrows() throws IOException {
        startWithFailingConsumer(() -> {
            throw new IllegalStateException("not today");
        });
        Files.writeString(file, ROUND_ROBIN);
        poll(2);

        assertThat(appliedStrategies).containsExactly("random", "round-robin");
    }

    /**
     * Fault: The rule file watcher stops after a consumer throws an {@code Error}, loads a partly written file, or
     * blocks on a named pipe.
     */
    @Test
    void keepsWatchingAfterConsumerThrowsError() throws IOException {
        startWithFailingConsumer(() -> {
            throw new AssertionError("not today");
        });
        Files.writeString(file, ROUND_ROBIN);
        poll(2);

        assertThat(appliedStrategies).containsExactly("random", "round-robin");
    }

    @Test
    void delaysReadingFileThatEndsMidLine() throws IOException {
        startWatcher();
        String document = "services:\n  a:\n    strategy: round-robin\n  b:\n    strategy: random\n";
        Files.writeString(file, document.substring(0, document.indexOf("  b:") - 1));
        poll(9);
        assertThat(appliedStrategies).containsExactly("random");

        Files.writeString(file, document);
        poll(2);

        assertThat(appliedStrategies).containsExactly("random", "round-robin");
        assertThat(errors).isEmpty();
    }

    @Test
    void eventuallyReadsFileWithoutTrailingNewline() throws IOException {
        startWatcher();
        Files.writeString(file, "services:\n  a:\n    strategy: round-robin");
        poll(10);

        assertThat(appliedStrategies).containsExactly("random", "round-robin");
    }

    @Test
    @Tag("process")
    @Timeout(30)
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no mkfifo.")
    void rejectsNamedPipe() throws Exception {
        startWatcher();
        Files.delete(file);
        assertThat(new ProcessBuilder("mkfifo", file.toString()).start().waitFor())
                .isZero();
        poll(2);

        assertThat(errors).singleElement().asString().contains("is not a regular file");
        assertThatThrownBy(this::startWatcher).hasMessageContaining("is not a regular file");
    }

    @Test
    void stopsReadingAfterClose() throws IOException {
        startWatcher().close();
        Files.writeString(file, ROUND_ROBIN);
        poll(3);

        assertThat(appliedStrategies).containsExactly("random");
    }

    @Test
    void rejectsInvalidDocumentAtStartup() throws IOException {
        Files.writeString(file, "services: 1\n");

        assertThatThrownBy(this::startWatcher).isInstanceOf(RuleException.class);
        assertThat(appliedStrategies).isEmpty();
    }

    @Test
    void appliesChangeThatArrivedWhileHeapWasFull() throws IOException {
        AtomicBoolean heapFull = new AtomicBoolean();
        RuleWatcher watcher = RuleWatcher.builder(file)
                .scheduler(scheduler)
                .base(service -> {
                    if (heapFull.getAndSet(false)) {
                        throw new OutOfMemoryError("Java heap space");
                    }
                    return ServicePolicy.defaults();
                })
                .build()
                .start();
        heapFull.set(true);
        Files.writeString(file, ROUND_ROBIN);

        poll(3);

        assertThat(strategy(watcher.current())).isEqualTo("round-robin");
    }

    private RuleWatcher startWatcher() {
        return RuleWatcher.builder(file)
                .scheduler(scheduler)
                .onRules(document -> appliedStrategies.add(strategy(document)))
                .onInvalidRules(e -> errors.add(e.getMessage()))
                .build()
                .start();
    }

    private void poll(int times) {
        for (int i = 0; i < times; i++) {
            scheduler.runTask();
        }
    }

    private static String strategy(RuleDocument document) {
        return Examples.policy(document, "a").strategy().name();
    }
}
