package io.rollcall.ai.apps;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/**
 * An in-process application that uses the class path of its pom and the clients from docs/integrations/ai-models.md.
 */
final class App implements Closeable {
    private static final Path PAGE = Path.of("../../..", "docs/integrations/ai-models.md");
    private static final Pattern EXAMPLE =
            Pattern.compile("(?ms)^## ([^\n]+)\n(?:(?!## )[^\n]*\n)*?^(?:~~~|```)(java|yaml)\n(.*?)^(?:~~~|```)$");
    private static final JavaCompiler JAVAC = ToolProvider.getSystemJavaCompiler();

    private final ClassLoader previousClassLoader = Thread.currentThread().getContextClassLoader();
    private final URLClassLoader classLoader;
    private final Object clients;

    /**
     * Compiles and starts the application.
     *
     * @param pom the folder that contains the application's pom
     * @param source the source of the class {@code Clients}
     * @param url the URL that lists the servers
     * @param folder the output folder for compiled classes
     */
    App(String pom, String source, String url, Path folder) throws Exception {
        String classPath = Files.readString(Path.of("..", pom, "target", "class-path"));
        compile(Files.readString(Path.of("src/test/resources", source)), classPath, folder);
        List<URL> urls = new ArrayList<>(List.of(folder.toUri().toURL()));
        for (String jar : classPath.split(File.pathSeparator)) {
            urls.add(Path.of(jar).toUri().toURL());
        }
        classLoader = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
        Thread.currentThread().setContextClassLoader(classLoader);
        clients = classLoader
                .loadClass("com.example.chat.Clients")
                .getConstructor(String.class)
                .newInstance(url);
    }

    /** Inserts the page's examples into the source and compiles the result. */
    private static void compile(String source, String classPath, Path folder) throws IOException {
        String[] code = {source};
        EXAMPLE.matcher(Files.readString(PAGE)).results().forEach(example -> {
            if (example.group(2).equals("java")) {
                code[0] = code[0].replace("/* " + example.group(1) + " */", example.group(3));
            } else {
                write(folder.resolve("application.yaml"), example.group(3));
            }
        });
        Path file = folder.resolve("Clients.java");
        write(file, code[0]);
        StringWriter errors = new StringWriter();
        try (StandardJavaFileManager files = JAVAC.getStandardFileManager(null, null, null)) {
            List<String> options = List.of("-proc:none", "-cp", classPath, "-d", folder.toString());
            boolean compiled = JAVAC.getTask(errors, files, null, options, null, files.getJavaFileObjects(file))
                    .call();
            assertThat(compiled).as(errors::toString).isTrue();
        }
    }

    private static void write(Path file, String text) {
        try {
            Files.writeString(file, text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns, for each client name, a function that sends a prompt and returns the response. */
    @SuppressWarnings("unchecked")
    Map<String, UnaryOperator<String>> clients() {
        return ((Supplier<Map<String, UnaryOperator<String>>>) clients).get();
    }

    @Override
    public void close() throws IOException {
        ((Closeable) clients).close();
        classLoader.close();
        Thread.currentThread().setContextClassLoader(previousClassLoader);
    }
}
