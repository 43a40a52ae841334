package io.rollcall.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.MockRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds the code on documentation pages, and compiles it for a test to run. Not thread-safe. */
final class Recipes implements AutoCloseable {
    private static final Pattern CODE_BLOCK =
            Pattern.compile("^(?:```|~~~)\\w*\n(.*?)^(?:```|~~~)$", Pattern.DOTALL | Pattern.MULTILINE);
    private static final Pattern INLINE_CODE = Pattern.compile("(?<!`)`([^`\n]+)`");
    private static final JavaExamples COMPILER = new JavaExamples("", "");
    private static final String PACKAGE = "io.rollcall.docs.guide";

    private final String text;
    private final Path classes;
    private final URLClassLoader loader;
    private final ClassLoader previousLoader = Thread.currentThread().getContextClassLoader();
    private int expressionCount;

    Recipes(String page, Path classes) throws IOException {
        this(List.of(page), classes);
    }

    /**
     * @param pages the paths below docs/
     * @param classes an empty folder for the compiled classes
     */
    Recipes(List<String> pages, Path classes) throws IOException {
        this.text = pages.stream().map(Recipes::read).collect(Collectors.joining());
        this.classes = classes;
        this.loader = new URLClassLoader(new URL[] {classes.toUri().toURL()});
    }

    private static String read(String page) {
        try {
            return Files.readString(Path.of("../../docs", page));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns all code blocks of the page below docs/. */
    static List<String> codeBlocks(String page) {
        return CODE_BLOCK
                .matcher(read(page))
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    /** Returns the first code block that contains {@code marker}. */
    String findBlock(String marker) {
        return find(CODE_BLOCK, marker);
    }

    /** Returns the first code within a sentence that contains {@code marker}. */
    String findInlineCode(String marker) {
        return find(INLINE_CODE, marker);
    }

    private String find(Pattern pattern, String marker) {
        return pattern.matcher(text)
                .results()
                .map(match -> match.group(1))
                .filter(code -> code.contains(marker))
                .findFirst()
                .orElseThrow(() -> new AssertionError("The page has no code with " + marker));
    }

    /** Compiles a source file that has imports but no package, and loads one of its classes. */
    Class<?> compile(String source, String className) throws ClassNotFoundException {
        assertThat(COMPILER.errors("package " + PACKAGE + ";\n" + source, classes))
                .isEmpty();
        Thread.currentThread().setContextClassLoader(loader); // Spring looks up the compiled classes by name.
        return loader.loadClass(PACKAGE + "." + className);
    }

    /** Compiles a method body that may use the variable {@code registry}, runs it, and returns its result. */
    @SuppressWarnings("unchecked") // The generated class implements this type.
    Object run(String statements, MockRegistry registry) throws ReflectiveOperationException {
        String className = "Recipe" + ++expressionCount;
        String source = """
                import static com.github.tomakehurst.wiremock.client.WireMock.*;
                import static io.rollcall.mock.request.Operation.*;
                import io.rollcall.mock.MockRegistry;
                import java.time.Duration;
                public class %s implements java.util.function.Function<MockRegistry, Object> {
                    public Object apply(MockRegistry registry) { %s }
                }
                """.formatted(className, statements);
        Object recipe = compile(source, className).getConstructor().newInstance();
        return ((Function<MockRegistry, Object>) recipe).apply(registry);
    }

    @Override
    public void close() throws IOException {
        Thread.currentThread().setContextClassLoader(previousLoader);
        loader.close();
    }
}
