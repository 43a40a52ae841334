package io.rollcall.spring.apps;

import io.rollcall.mock.MockRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.LogManager;
import java.util.stream.Stream;

/**
 * Runs boot-4.1-estate, an application that has the clients of all registries. All instances run in this JVM, with a
 * separate class path and log. The first start takes as long as starting a process, and later starts take 10% of that.
 */
final class EstateApp extends App {
    private static final Path LOG = Path.of("target", "estate.log");
    private static final ClassLoader CLASS_LOADER = createClassLoader();
    private static final AtomicInteger APP_COUNTER = new AtomicInteger();

    /** The name of the startup thread, which prefixes this application's log lines. */
    private final String name;

    /** Completes with the application context after startup. */
    private final CompletableFuture<AutoCloseable> context = new CompletableFuture<>();

    private EstateApp(MockRegistry registry, String service) {
        super(registry, service);
        this.name = service + "-" + APP_COUNTER.incrementAndGet();
    }

    /**
     * Starts the application as {@code service} on a free port. If several {@code --key=value} options have the same
     * key, the last option wins.
     */
    static EstateApp start(String service, MockRegistry registry, String... options) {
        Map<String, String> optionsByName = new LinkedHashMap<>();
        Stream.concat(
                        Stream.of(
                                "--rollcall.registry=" + registry.uri(),
                                "--spring.application.name=" + service,
                                "--server.port=0"),
                        Stream.of(options))
                .forEach(option -> optionsByName.put(option.substring(0, option.indexOf('=')), option));
        EstateApp app = new EstateApp(registry, service);
        app.runInBackground(() -> app.run(optionsByName.values().toArray(String[]::new)));
        return app;
    }

    private static ClassLoader createClassLoader() {
        LogManager.getLogManager().reset(); // Silences Tomcat's logging.
        System.setProperty("org.springframework.boot.logging.LoggingSystem", "none"); // One app's exit would stop it.
        System.setProperty("logback.configurationFile", "src/test/resources/estate-logback.xml");
        try {
            Files.deleteIfExists(LOG);
            URL jar = AppProcess.jar("boot-4.1-estate").toUri().toURL(); // The manifest lists the class path.
            return new URLClassLoader(new URL[] {jar}, ClassLoader.getPlatformClassLoader());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void runInBackground(Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setContextClassLoader(CLASS_LOADER);
        thread.setDaemon(true);
        thread.start();
    }

    private void run(String[] options) {
        try {
            Object startedContext = CLASS_LOADER
                    .loadClass("org.springframework.boot.SpringApplication")
                    .getMethod("run", Class.class, String[].class)
                    .invoke(null, CLASS_LOADER.loadClass("com.example.orders.OrderApplication"), options);
            context.complete((AutoCloseable) startedContext);
        } catch (ReflectiveOperationException e) {
            context.completeExceptionally(e);
        }
    }

    @Override
    boolean isRunning() {
        return !context.isCompletedExceptionally();
    }

    @Override
    List<String> lines() {
        try {
            return Files.readAllLines(LOG).stream()
                    .filter(line -> line.startsWith(name + " "))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    void terminate() {
        runInBackground(this::close);
    }

    @Override
    public void close() {
        try {
            context.join().close();
        } catch (Exception e) {
            throw new IllegalStateException(name + " does not close", e);
        }
    }
}
