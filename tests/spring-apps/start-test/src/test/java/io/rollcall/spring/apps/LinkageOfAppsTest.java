package io.rollcall.spring.apps;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.testing.Linkage;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that an application's jars contain everything that Rollcall references, even in code that no test runs. */
class LinkageOfAppsTest {

    @ParameterizedTest(name = "{0}")
    @ValueSource(
            strings = {
                "boot-3.5-cloud",
                "boot-4.0",
                "boot-4.0-cloud",
                "boot-4.1",
                "boot-4.1-cloud",
                "boot-4.1-cloud-first",
                "boot-4.1-new-okhttp",
                "boot-4.2-cloud"
            })
    void everythingThatRollcallUsesExists(String module, @TempDir Path folder) throws Exception {
        List<Path> jars = unpack(AppProcess.jar(module), folder);
        List<URL> urls = new ArrayList<>();
        for (Path jar : jars) {
            urls.add(jar.toUri().toURL());
        }
        try (URLClassLoader classPath =
                new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            Linkage linkage = new Linkage(classPath);
            List<Path> rollcallJars = jars.stream()
                    .filter(jar -> jar.getFileName().toString().startsWith("rollcall-"))
                    .toList();

            assertThat(rollcallJars)
                    .hasSizeGreaterThan(3)
                    .allSatisfy(jar -> assertThat(linkage.missingIn(jar))
                            .as(jar.getFileName().toString())
                            // Spring Boot 4.1 added the filter. ConfiguredClient checks whether it is present.
                            .filteredOn(reference -> !reference.contains("InetAddressFilter"))
                            // Only HTTP service groups use this package, and Spring Boot 3 has no groups.
                            .filteredOn(reference ->
                                    !(module.startsWith("boot-3") && reference.contains("web/service/invoker/")))
                            // Only Spring Boot 4 has the module that enables the check for Jackson 2.
                            .filteredOn(reference -> !(module.startsWith("boot-3")
                                    && reference.matches(".*(JacksonJson|MessageConverters).*")))
                            // This method was added in Resilience4j 2.3. MonotonicClock also works without it.
                            .allMatch(reference -> reference.contains("CircuitBreakerConfig$Builder.clock")));
            if (classPath.getResource("org/springframework/http/client/ClientHttpRequest.class") != null) {
                // AttemptInterrupter finds these package-private classes by name in a stack trace.
                assertThat(List.of("JdkClientHttpRequest", "ReactorClientHttpRequest"))
                        .allMatch(name ->
                                classPath.getResource("org/springframework/http/client/" + name + ".class") != null);
                // AbortableFactories reads these private fields.
                assertThat(findFieldType(classPath, "InterceptingClientHttpRequest", "requestFactory"))
                        .isEqualTo("ClientHttpRequestFactory");
                assertThat(findFieldType(classPath, "SimpleClientHttpRequest", "connection"))
                        .isEqualTo("HttpURLConnection");
            }
        }
    }

    private static String findFieldType(ClassLoader classPath, String type, String field)
            throws ReflectiveOperationException {
        return classPath
                .loadClass("org.springframework.http.client." + type)
                .getDeclaredField(field)
                .getType()
                .getSimpleName();
    }

    private static List<Path> unpack(Path app, Path folder) throws IOException {
        List<Path> jars = new ArrayList<>();
        try (FileSystem archive = FileSystems.newFileSystem(app)) {
            for (String line : Files.readAllLines(archive.getPath("BOOT-INF", "classpath.idx"))) {
                Path jar = archive.getPath(line.substring(line.indexOf('"') + 1, line.lastIndexOf('"')));
                jars.add(Files.copy(jar, folder.resolve(jar.getFileName().toString())));
            }
        }
        return jars;
    }
}
