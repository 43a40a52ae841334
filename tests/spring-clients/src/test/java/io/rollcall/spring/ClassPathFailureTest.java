package io.rollcall.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import okhttp3.OkHttpClient;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Tests the output of an application that fails to start because of its class path. */
@ExtendWith(OutputCaptureExtension.class)
@Isolated("reads what the process prints")
class ClassPathFailureTest {
    @Test
    void reportsWhatIsMissingAndExpectedLocation(CapturedOutput output) {
        assertThatThrownBy(() -> startFailingWith(new NoSuchMethodError("'void okhttp3.OkHttpClient.fly(int)'")))
                .hasRootCauseInstanceOf(NoSuchMethodError.class);

        assertThat(output)
                .contains("APPLICATION FAILED TO START")
                .contains("'void okhttp3.OkHttpClient.fly(int)'")
                .contains("io.rollcall.spring.ClassPathFailureTest")
                .contains(OkHttpClient.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .toString());
    }

    @Test
    void doesNotReportOtherFailureAsClassPathProblem(CapturedOutput output) {
        assertThatThrownBy(() -> startFailingWith(new IllegalStateException("out of paper")))
                .hasRootCauseMessage("out of paper");

        assertThat(output).contains("out of paper").doesNotContain("Rollcall cannot work with");
    }

    private static void startFailingWith(Throwable failure) {
        SmallApplication.builder("caller", URI.create("http://localhost:9"))
                .initializers(context -> context.getBeanFactory()
                        .registerSingleton("failing", (RollcallBuilderCustomizer)
                                builder -> ClassPathFailureTest.<RuntimeException>sneakilyThrow(failure)))
                .run()
                .close();
    }

    @SuppressWarnings("unchecked")
    private static <E extends Throwable> void sneakilyThrow(Throwable failure) throws E {
        throw (E) failure;
    }
}
