package io.rollcall.wasm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.loadbalancer.strategy.Strategies;
import io.rollcall.model.RequestContext;
import io.rollcall.wasm.ModuleName.Source;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a module file that changes while the module is in use. */
class ModuleFileTest {
    private static final long SECOND = 1_000_000_000;

    @TempDir
    private Path folder;

    private Path path;

    @BeforeEach
    void writeFirstModule() throws Exception {
        path = folder.resolve("strategy.wasm");
        Modules.replace(path, "first");
    }

    @Test
    void loadsNewModuleOnceFileIsStable() throws Exception {
        ModuleFile file = new ModuleFile(Source.of(path), Runnable::run);
        LoadBalancer balancer = balancer(file);
        assertThat(balancer.choose().id()).isEqualTo("u-0");

        Modules.replace(path, "second");
        file.reloadIfChanged();
        assertThat(balancer.choose().id()).as("it may be half written").isEqualTo("u-0");
        file.reloadIfChanged();

        assertThat(balancer.choose().id()).isEqualTo("u-1");
    }

    @Test
    void loadsNewModuleWithSameSizeAndModificationTime() throws Exception {
        ModuleFile file = new ModuleFile(Source.of(path), Runnable::run);
        FileTime modificationTime = Files.getLastModifiedTime(path);
        assertThat(Modules.bytes("second")).hasSameSizeAs(Modules.bytes("first"));

        Files.write(path, Modules.bytes("second"));
        Files.setLastModifiedTime(path, modificationTime);
        file.reloadIfChanged();
        file.reloadIfChanged();

        assertThat(balancer(file).choose().id()).isEqualTo("u-1");
    }

    @Test
    void readsFileOncePerSecond() throws Exception {
        ModuleFile file = new ModuleFile(Source.of(path), Runnable::run);
        LoadBalancer balancer = balancer(file);
        file.tick(SECOND);
        Modules.replace(path, "second");

        file.tick(2 * SECOND);
        file.tick(3 * SECOND - 1);
        assertThat(balancer.choose().id()).isEqualTo("u-0");
        file.tick(3 * SECOND);

        assertThat(balancer.choose().id()).isEqualTo("u-1");
    }

    @Test
    void reloadThreadDropsChecksWhileBusyAndExitsWhenIdle() {
        Executor executor = WasmStrategies.newReloadExecutor(Duration.ofMillis(1));
        List<Thread> threads = new CopyOnWriteArrayList<>();
        CompletableFuture<Boolean> fileRead = new CompletableFuture<>();
        Runnable check = () -> {
            threads.add(Thread.currentThread());
            fileRead.join();
        };

        executor.execute(check);
        executor.execute(check);
        fileRead.complete(true);

        await().until(() -> !threads.isEmpty() && threads.stream().noneMatch(Thread::isAlive));
        assertThat(threads).map(Thread::getName).containsExactly("rollcall-wasm-1");
        executor.execute(check);
        await().until(() -> threads.size() == 2);
    }

    @Test
    void keepsPreviousModuleIfNewModuleIsRejected() throws Exception {
        ModuleFile file = new ModuleFile(Source.of(path), Runnable::run);
        LoadBalancer balancer = balancer(file);

        replaceModule(file, "short");

        assertThat(balancer.choose().id()).isEqualTo("u-0");
        assertThat(file.failure()).startsWith("is refused: rc_pick").endsWith("the previous module picks instead");
    }

    @Test
    void rejectsModuleThatExhaustsStackAtStartup() throws Exception {
        ModuleFile file = new ModuleFile(Source.of(path), Runnable::run);
        LoadBalancer balancer = balancer(file);

        replaceModule(file, "deep");

        assertThat(balancer.choose().id()).isEqualTo("u-0");
        assertThat(balancer.explain(RequestContext.empty()).toString()).contains("is refused: ");
    }

    @Test
    void replacesDisabledModule() throws Exception {
        ModuleFile file = new ModuleFile(Source.of(path), Runnable::run);
        LoadBalancer balancer = balancer(file);
        replaceModule(file, "trap");
        balancer.choose();
        assertThat(file.failure()).startsWith("is disabled");

        replaceModule(file, "second");

        assertThat(file.failure()).isNull();
        assertThat(balancer.choose().id()).isEqualTo("u-1");
    }

    @Test
    void rejectsContentThatDiffersFromPinnedHash() throws Exception {
        String hash =
                HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(Modules.bytes("first")));
        ModuleFile file = new ModuleFile(new Source(path, hash, false), Runnable::run);
        LoadBalancer balancer = balancer(file);
        assertThat(file.failure()).isNull();

        replaceModule(file, "second");

        assertThat(balancer.choose().id()).isEqualTo("u-0");
        assertThat(file.failure()).contains("(expected: " + hash + ", which the strategy pins)");
    }

    @Test
    void rejectsInvalidName() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Strategies.named("wasm:x.wasm?sha256=12"))
                .withMessageContaining("expected: 64 hexadecimal digits");
        assertThatIllegalArgumentException().isThrownBy(() -> Strategies.named("wasm:"));
        assertThatIllegalArgumentException().isThrownBy(() -> Strategies.named("wasm:x.wasm?engine=v8"));
        assertThatIllegalArgumentException().isThrownBy(() -> Strategies.named("wasm:x.wasm?zone"));
    }

    private static void replaceModule(ModuleFile file, String module) throws Exception {
        file.reloadIfChanged();
        Modules.replace(Path.of(file.toString()), module);
        file.reloadIfChanged();
        file.reloadIfChanged();
    }

    private static LoadBalancer balancer(ModuleFile file) {
        return Fleets.balancer(new WasmStrategy(ModuleName.parse("wasm:" + file), file), Fleets.of(3));
    }
}
