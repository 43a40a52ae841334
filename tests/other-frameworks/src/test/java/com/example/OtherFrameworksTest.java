package com.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import io.rollcall.Rollcall;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegisteredStatus;
import io.rollcall.mock.upstream.Upstream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the examples of the page against four instances, of which one is killed and one is draining. */
class OtherFrameworksTest {
    private static final Path PAGE = Path.of("../../docs/integrations/other-frameworks.md");
    private static final Pattern PAGE_EXAMPLE = Pattern.compile("(?s)~~~(?:java|kotlin)\n(.*?)\n~~~");
    private static final Pattern SOURCE_EXAMPLE = Pattern.compile("(?s)// begin example\n(.*?)\n *// end example");

    static Stream<Named<Function<Rollcall, Callable<String>>>> clients() {
        return Stream.of(
                named("Retrofit", Clients::retrofit),
                named("Feign", Clients::feign),
                named("Ktor", KtorClientKt::ktor),
                named("OpenAPI Generator", Clients::openApi),
                named("Apache HttpClient", Clients::apache),
                named("Jersey", Clients::jersey));
    }

    @ParameterizedTest
    @MethodSource("clients")
    void noCallFails(Function<Rollcall, Callable<String>> client) throws Exception {
        assertThat(failuresOf600Calls(client)).isEmpty();
    }

    @Test
    void pageShowsExactlyTheTestedExamples() throws IOException {
        List<String> testedExamples = new ArrayList<>();
        try (Stream<Path> files = Files.walk(Path.of("src/main"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                testedExamples.addAll(readExamples(SOURCE_EXAMPLE, file));
            }
        }
        assertThat(readExamples(PAGE_EXAMPLE, PAGE)).isNotEmpty().containsExactlyInAnyOrderElementsOf(testedExamples);
    }

    private static List<String> readExamples(Pattern pattern, Path file) throws IOException {
        return pattern.matcher(Files.readString(file))
                .results()
                .map(match -> match.group(1).stripIndent())
                .toList();
    }

    private static List<Exception> failuresOf600Calls(Function<Rollcall, Callable<String>> client) throws Exception {
        try (MockRegistry registry = MockRegistry.start();
                Upstream users = registry.upstream("user-service")
                        .instances(4)
                        .respond(200, "{\"name\":\"Ada\"}")
                        .start();
                Rollcall rollcall = Rollcall.connect(registry.uri())) {
            Callable<String> getUser = client.apply(rollcall);
            for (int i = 0; i < 40; i++) {
                getUser.call(); // Fills the connection pool.
            }
            users.instance(0).kill();
            users.instance(1).status(RegisteredStatus.DRAINING);
            long requestsBeforeDraining = users.instance(1).requests();

            List<Exception> failures = new ArrayList<>();
            for (int i = 0; i < 600; i++) {
                try {
                    assertThat(getUser.call()).contains("Ada");
                } catch (Exception e) {
                    failures.add(e);
                }
            }
            assertThat(users.instance(1).requests()).isEqualTo(requestsBeforeDraining);
            return failures;
        }
    }
}
