package io.rollcall.benchmarks.measure;

import io.rollcall.benchmarks.machine.Checkout;
import io.rollcall.benchmarks.machine.Delay;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A Spring Boot application in a child process, which is stopped when this JVM exits.
 *
 * @param log the file that receives the application's output
 */
record SpringProcess(Process process, Path log) implements AutoCloseable {
    /**
     * A gateway application that forwards {@code /users/…} to user-service, and can also call that service directly.
     */
    static final String GATEWAY_JAR = "tests/spring-apps/boot-4.1-gateway/target/app.jar";

    private static final Pattern PORT_LINE = Pattern.compile("(?:Tomcat|Netty) started on port (\\d+)");
    /** Matches Spring Boot's startup log message. */
    private static final Pattern STARTED_LINE = Pattern.compile("Started \\S+ in ([0-9.]+) seconds");

    /** Starts a jar from this checkout, and writes its log to {@code folder}. */
    static SpringProcess start(Path folder, String jar, List<String> options) throws IOException {
        return start(folder, List.of(), jar, options);
    }

    /** Starts a jar from this checkout in a JVM with the given options, and writes its log to {@code folder}. */
    static SpringProcess start(Path folder, List<String> jvmOptions, String jar, List<String> options)
            throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(jvmOptions);
        command.addAll(List.of("-jar", Checkout.folder().resolve(jar).toString()));
        command.addAll(options);
        Path log = Files.createTempFile(folder, "log", "");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
        return new SpringProcess(process, log);
    }

    /** Waits for the application to start, and returns the startup time in seconds that Spring Boot logs. */
    double awaitStart() throws IOException, InterruptedException {
        return Double.parseDouble(awaitLine(STARTED_LINE));
    }

    /** Waits until the server is listening, and returns its port. */
    int awaitPort() throws IOException, InterruptedException {
        return Integer.parseInt(awaitLine(PORT_LINE));
    }

    /** Sends a GET to one of the application's ports, and returns the body. A failure includes the log. */
    String get(int port, String path) throws IOException {
        URI url = URI.create("http://" + Services.HOST + ":" + port + path);
        try (InputStream body = url.toURL().openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new IOException("A call failed. The application printed:\n" + Files.readString(log), e);
        }
    }

    /** Returns the CPU time that the process has used so far. */
    Duration cpuTime() {
        return process.info().totalCpuDuration().orElse(Duration.ZERO);
    }

    private String awaitLine(Pattern pattern) throws IOException, InterruptedException {
        while (true) {
            boolean alive = process.isAlive();
            Matcher matcher = pattern.matcher(Files.readString(log));
            if (matcher.find()) {
                return matcher.group(1);
            }
            if (!alive) {
                throw new IllegalStateException("The application did not start. It printed:\n" + Files.readString(log));
            }
            Delay.sleep(Duration.ofMillis(5));
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
