package io.rollcall.spring.apps;

import io.rollcall.mock.MockRegistry;
import io.rollcall.testing.process.ChildProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs an application's jar in a separate process, as users do. */
final class AppProcess extends App {
    private final ChildProcess process;

    private AppProcess(MockRegistry registry, String service, ChildProcess process) {
        super(registry, service);
        this.process = process;
    }

    static Path jar(String module) {
        return Path.of("..", module, "target", "app.jar");
    }

    /** Starts the application of {@code module} as {@code service}, on a free port. */
    static AppProcess start(String module, String service, MockRegistry registry, String... options) {
        List<String> jvmOptions = new ArrayList<>(List.of("-Drollcall.registry=" + registry.uri()));
        jvmOptions.addAll(List.of(options));
        return startWithoutDefaults(module, service, registry, jvmOptions);
    }

    /** Starts the application with no Rollcall settings except those in {@code options}. */
    static AppProcess startWithoutDefaults(String module, String service, MockRegistry registry, List<String> options) {
        return new AppProcess(
                registry,
                service,
                ChildProcess.startJar(jar(module), options, "--spring.application.name=" + service, "--server.port=0"));
    }

    @Override
    boolean isRunning() {
        return process.isAlive();
    }

    @Override
    List<String> lines() {
        return process.lines();
    }

    @Override
    void terminate() {
        process.terminate();
    }

    int awaitExit() {
        return process.awaitExit();
    }

    @Override
    public void close() {
        process.close();
    }
}
