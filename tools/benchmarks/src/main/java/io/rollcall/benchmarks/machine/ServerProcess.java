package io.rollcall.benchmarks.machine;

import io.undertow.Undertow;
import io.undertow.server.HttpHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A child process that runs an HTTP server on the loopback address.
 *
 * @param port the port of the server
 */
public record ServerProcess(Process process, int port) implements AutoCloseable {
    /**
     * Runs the class {@code mainClass} in a child process, and waits until its server is listening. The class must call
     * {@link #serve}.
     *
     * @throws IOException if the process exits before the server is listening. The process prints the cause.
     */
    public static ServerProcess start(Class<?> mainClass, Object... arguments) throws IOException {
        List<String> command = new ArrayList<>(javaCommand(mainClass, arguments));
        // Use the serial garbage collector, because several processes share the machine. The other options
        // restrict Undertow's logging to warnings and give Netty native access.
        command.addAll(
                1,
                List.of(
                        "-XX:+UseSerialGC",
                        "-Dorg.jboss.logging.provider=slf4j",
                        "--enable-native-access=ALL-UNNAMED"));
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String port = process.inputReader().readLine();
        if (port == null) {
            throw new IOException(mainClass.getSimpleName() + " exited before its server started");
        }
        return new ServerProcess(process, Integer.parseInt(port));
    }

    /**
     * Starts a server with the given number of threads in the child process. The process exits when its parent exits.
     */
    public static void serve(int threads, HttpHandler handler) throws IOException {
        Undertow server = Undertow.builder()
                .setIoThreads(1)
                .setWorkerThreads(threads)
                .addHttpListener(0, "127.0.0.1")
                .setHandler(handler)
                .build();
        server.start();
        reportPortAndWait(port(server));
    }

    /** Returns the port of a server that has one listener. */
    public static int port(Undertow server) {
        return ((InetSocketAddress) server.getListenerInfo().get(0).getAddress()).getPort();
    }

    /**
     * Reports {@code port} to the parent process, and waits for the parent to exit. Call this method in the child
     * process.
     */
    public static void reportPortAndWait(int port) throws IOException {
        System.out.println(port);
        while (System.in.read() >= 0) {
            continue; // The parent never writes to standard input, so this loop only waits for the stream to close.
        }
        System.exit(0);
    }

    /** Returns the command that runs {@code mainClass} in a new JVM. */
    public static List<String> javaCommand(Class<?> mainClass, Object... arguments) {
        return Stream.concat(
                        Stream.of(
                                Path.of(System.getProperty("java.home"), "bin", "java")
                                        .toString(),
                                "-cp",
                                System.getProperty("java.class.path"),
                                mainClass.getName()),
                        Stream.of(arguments).map(Object::toString))
                .toList();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
