package io.rollcall.docs;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/**
 * Compiles the Java examples of a documentation page. A fragment is wrapped in a class that provides the imports and
 * variables that the page assumes.
 *
 * @param header the imports
 * @param members the declarations that the examples refer to
 */
record JavaExamples(String header, String members) {
    private static final Pattern JAVA = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);
    private static final Pattern TYPE =
            Pattern.compile("^(?:public |final )*(?:class|record|interface) (\\w+)", Pattern.MULTILINE);

    private static final String CLASS_PATH = String.join(
            File.pathSeparator,
            System.getProperty("java.class.path"),
            "target/example-libraries/spring-cloud-commons.jar",
            "target/example-libraries/spring-cloud-openfeign-core.jar");

    private static final JavaCompiler JAVAC = ToolProvider.getSystemJavaCompiler();
    /** Shared by all examples, because the file manager caches the class path. */
    private static final StandardJavaFileManager FILES = JAVAC.getStandardFileManager(null, null, null);

    /** Returns the page's Java examples, unchanged. */
    static Stream<String> of(Path page) {
        try {
            return JAVA.matcher(Files.readString(page)).results().map(match -> match.group(1));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Compiles an example against this test's class path and Spring Cloud, and returns the errors. */
    List<String> errors(String example, Path classes) {
        DiagnosticCollector<JavaFileObject> diagnostics = new DiagnosticCollector<>();
        List<String> options = List.of("-proc:none", "-cp", CLASS_PATH, "-d", classes.toString());
        synchronized (FILES) { // The file manager is not thread-safe, and test classes run concurrently.
            JAVAC.getTask(null, FILES, diagnostics, options, null, List.of(new Source(toCompilationUnit(example))))
                    .call();
        }
        List<String> errors = new ArrayList<>();
        for (Diagnostic<?> diagnostic : diagnostics.getDiagnostics()) {
            if (diagnostic.getKind() == Diagnostic.Kind.ERROR) {
                errors.add(diagnostic.toString());
            }
        }
        return errors;
    }

    private String toCompilationUnit(String example) {
        if (example.contains("import ")) {
            return example;
        }
        boolean isMember = example.startsWith("@") || TYPE.matcher(example).find();
        String body = isMember ? example : "void shown() throws Exception {\n" + toStatements(example) + "\n}";
        return header + "class Frame {\n" + members + body + "\n}\n";
    }

    /** Turns a fragment into statements: removes ellipses, and prepends a builder to a partial call chain. */
    private static String toStatements(String example) {
        String code = example.replace("…", "").strip();
        String chain = code.startsWith(".") ? "Rollcall.builder().registry(\"http://registry:8848\")" + code : code;
        return chain.endsWith(")") ? chain + ";" : chain;
    }

    private static final class Source extends SimpleJavaFileObject {
        private final String code;

        Source(String code) {
            super(URI.create("string:///" + name(code) + ".java"), Kind.SOURCE);
            this.code = code;
        }

        @Override
        public CharSequence getCharContent(boolean ignoreEncodingErrors) {
            return code;
        }

        private static String name(String code) {
            Matcher name = TYPE.matcher(code);
            return name.find() ? name.group(1) : "CompactSource";
        }
    }
}
