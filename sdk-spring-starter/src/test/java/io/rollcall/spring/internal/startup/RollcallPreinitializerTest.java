package io.rollcall.spring.internal.startup;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.rollcall.testing.process.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Runs the preinitializer in a new JVM, whose list of loaded classes shows what the preinitializer has done. */
@Tag("process")
class RollcallPreinitializerTest {
    private static final String BALANCER_CLASS = " io.rollcall.loadbalancer.internal.plan.";
    private static final String ATTEMPT_CLASS = " io.rollcall.internal.okhttp.attempt.OkHttpAttempt ";
    private static final String SOCKET_CLASS = " sun.nio.ch.NioSocketImpl ";
    private static final String TLS_CLASS = " sun.security.ssl.SSLContextImpl ";

    @TempDir
    private Path folder;

    @Test
    void makesCallWithoutSocketOrTls() {
        assertThat(listLoadedClasses("-Dlevel=info")).contains(ATTEMPT_CLASS).doesNotContain(SOCKET_CLASS, TLS_CLASS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"debug", "trace"})
    void logsNothing(String level) {
        assertThat(runApplication(List.of("-Dlevel=" + level))).isEmpty();
    }

    @Test
    void loadsBalancerButMakesNoCallUnderAgent() throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", Application.class.getName());
        Path agent = folder.resolve("agent.jar");
        new JarOutputStream(Files.newOutputStream(agent), manifest).close();

        assertThat(listLoadedClasses("-javaagent:" + agent))
                .contains(BALANCER_CLASS)
                .doesNotContain(ATTEMPT_CLASS);
    }

    private static String listLoadedClasses(String option) {
        return String.join("\n", runApplication(List.of("-verbose:class", option)));
    }

    private static List<String> runApplication(List<String> options) {
        try (ChildProcess application = ChildProcess.start(Application.class, options)) {
            assertThat(application.awaitExit()).isZero();
            return application.lines();
        }
    }

    /** Runs the preinitializer, and also serves as an agent that does nothing. */
    public static final class Application {
        public static void premain(String arguments) {}

        public static void main(String[] args) throws Exception {
            ((Logger) LoggerFactory.getLogger("io.rollcall")).setLevel(Level.toLevel(System.getProperty("level")));
            new RollcallPreinitializer().preinitialize();
        }
    }
}
