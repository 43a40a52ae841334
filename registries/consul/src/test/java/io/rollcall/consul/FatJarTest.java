package io.rollcall.consul;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.rollcall.Rollcall;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests fat jars in which Shade or Shadow kept only one of several service files with the same name. */
class FatJarTest {

    @Test
    void findsOwnBackendsWithoutServiceFiles() throws Exception {
        try (URLClassLoader loader = withoutServiceFiles()) {
            for (String url : List.of("consul://127.0.0.1:1", "http://127.0.0.1:1", "static:users=127.0.0.1:1")) {
                Object rollcall = loader.loadClass(Rollcall.class.getName())
                        .getMethod("connect", String.class)
                        .invoke(null, url);
                ((AutoCloseable) rollcall).close();
            }
        }
    }

    @Test
    void namesServiceFilesIfOtherBackendIsMissing() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Rollcall.connect("table://127.0.0.1:1"))
                .withMessageContaining("META-INF/services");
    }

    private static URLClassLoader withoutServiceFiles() throws IOException {
        List<URL> path = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
            path.add(Path.of(entry).toUri().toURL());
        }
        return new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader()) {
            @Override
            public Enumeration<URL> getResources(String name) throws IOException {
                return name.startsWith("META-INF/services/io.rollcall")
                        ? Collections.emptyEnumeration()
                        : super.getResources(name);
            }
        };
    }
}
