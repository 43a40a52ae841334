package io.rollcall.docs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.testing.process.SourceFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that the documentation's examples compile, that its links resolve, and that the README stays short. */
class DocumentationTest {
    private static final Path README = Path.of("../..", "README.md");
    private static final Pattern LINK = Pattern.compile("]\\((?!https?:)([^)#]*)#?([^)]*)\\)");
    private static final Pattern PATH = Pattern.compile("(?<![\\w/.*$-])(?!target/)([\\w-]+)(?:/[\\w.-]+)+");
    private static final Pattern PAGE = Pattern.compile("(?<![\\w/])((?:docs|tests)/[\\w/.-]+\\.md)(?:#([\\w-]+))?");
    private static final String SOURCE_NAME = "[\\w-]+(\\.(java|xml|gradle|ya?ml|json|md|html|js|ts|h|sh))?";
    private static final Pattern HEADING = Pattern.compile("^#+ (.+)$", Pattern.MULTILINE);
    private static final Pattern SNIPPET = Pattern.compile("(?ms)^ *(```|~~~)(\\w*)$(.*?)^ *\\1$");
    private static final int MAX_SNIPPET_WIDTH = 90;
    static final JavaExamples EXAMPLES = new JavaExamples("""
            import io.grpc.ManagedChannel;
            import io.micrometer.core.instrument.Gauge;
            import io.micrometer.core.instrument.Meter;
            import io.micrometer.core.instrument.config.MeterFilter;
            import io.micrometer.core.instrument.distribution.DistributionStatisticConfig;
            import io.micrometer.core.instrument.observation.DefaultMeterObservationHandler;
            import io.micrometer.observation.ObservationRegistry;
            import io.rollcall.*;
            import io.rollcall.call.*;
            import io.rollcall.event.*;
            import io.rollcall.grpc.*;
            import io.rollcall.health.*;
            import io.rollcall.http.*;
            import io.rollcall.loadbalancer.*;
            import io.rollcall.loadbalancer.policy.*;
            import io.rollcall.loadbalancer.route.*;
            import io.rollcall.loadbalancer.route.Route;
            import io.rollcall.loadbalancer.strategy.*;
            import io.rollcall.metrics.*;
            import io.rollcall.model.*;
            import io.rollcall.registration.*;
            import io.rollcall.registry.*;
            import io.rollcall.registry.security.*;
            import io.rollcall.rules.*;
            import io.rollcall.server.*;
            import io.rollcall.spring.*;
            import java.io.*;
            import java.lang.module.ModuleDescriptor.Version;
            import java.net.*;
            import java.net.http.*;
            import java.net.http.HttpResponse.BodyHandlers;
            import java.nio.file.*;
            import java.time.*;
            import java.util.*;
            import java.util.concurrent.ConcurrentHashMap;
            import java.util.concurrent.TimeUnit;
            import java.util.concurrent.atomic.AtomicInteger;
            import java.util.concurrent.atomic.LongAdder;
            import java.util.stream.DoubleStream;
            import okhttp3.*;
            import org.springframework.boot.ApplicationRunner;
            import org.springframework.boot.http.client.ClientHttpRequestFactoryBuilder;
            import org.springframework.boot.http.client.HttpClientSettings;
            import org.springframework.boot.restclient.RestTemplateBuilder;
            import org.springframework.boot.webclient.WebClientCustomizer;
            import org.springframework.cloud.client.discovery.DiscoveryClient;
            import org.springframework.cloud.client.loadbalancer.LoadBalanced;
            import org.springframework.cloud.openfeign.FeignClient;
            import org.springframework.context.annotation.Bean;
            import org.springframework.context.annotation.Configuration;
            import org.springframework.context.annotation.Lazy;
            import org.springframework.http.HttpStatus;
            import org.springframework.http.client.JdkClientHttpRequestFactory;
            import org.springframework.stereotype.Service;
            import org.springframework.web.bind.annotation.GetMapping;
            import org.springframework.web.bind.annotation.PathVariable;
            import org.springframework.web.client.*;
            import org.springframework.web.reactive.function.client.WebClient;
            import org.springframework.web.server.ResponseStatusException;
            import org.springframework.web.server.WebFilter;
            import org.springframework.web.service.annotation.GetExchange;
            import org.springframework.web.service.registry.ImportHttpServices;
            import org.springframework.web.util.pattern.*;
            import reactor.core.publisher.Mono;
            import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
            """, """
            interface Pinged { boolean ping(); }
            interface Reply {}
            interface Tenants { String shardOf(String tenant); }
            interface Protocol { Reply get(String authority, String path) throws Exception; }
            Protocol client;
            HttpClient jdkClient;
            RestClient restClient;
            Object charge;
            Pinged db;
            Pinged ordersDb;
            Pinged ldap;
            ServiceInstance orders;
            ServiceInstance users;
            Path file;
            Rollcall rollcall;
            ServicePolicies base;
            RollcallRegistration registration;
            io.grpc.Server server;
            String url;
            String instanceId;
            String userId;
            io.micrometer.core.instrument.MeterRegistry meterRegistry;
            java.util.function.Supplier<String> tokens;
            org.slf4j.Logger log;
            void apply(Map<String, ServicePolicy> policies) {}
            """);

    @TempDir
    private Path classes;

    static Stream<Path> pages() throws IOException {
        Path root = README.getParent();
        return Stream.of(
                        Files.list(root),
                        Files.walk(root.resolve("docs")),
                        Files.list(root.resolve("tools/benchmarks")))
                .flatMap(files -> files)
                .filter(file -> file.toString().endsWith(".md"));
    }

    static Stream<Arguments> examples() throws IOException {
        return pages().flatMap(page -> JavaExamples.of(page).map(code -> Arguments.of(page.getFileName(), code)));
    }

    @Test
    void javaOfReadmeCompiles() {
        assertThat(JavaExamples.of(README)).isNotEmpty().allSatisfy(code -> javaCompiles(README, code));
    }

    @ParameterizedTest(name = "{0} {index}")
    @MethodSource("examples")
    @Tag("extended")
    void javaCompiles(Path page, String code) {
        assertThat(EXAMPLES.errors(code, classes)).as("an example of " + page).isEmpty();
    }

    /** The site wraps plain text and draws diagrams. Any other snippet scrolls sideways if it is too wide. */
    @Test
    void snippetsFitWidthOfSite() throws IOException {
        List<Path> pages = SourceFiles.findIn(README.resolveSibling("docs"), ".*\\.md");

        assertThat(pages).isNotEmpty();
        for (Path page : pages) {
            Stream<String> longLines = SNIPPET.matcher(Files.readString(page))
                    .results()
                    .filter(snippet -> !List.of("", "text", "mermaid").contains(snippet.group(2)))
                    .flatMap(snippet -> snippet.group(3).lines())
                    .filter(line -> line.length() > MAX_SNIPPET_WIDTH);
            assertThat(longLines)
                    .as("lines in the snippets of %s with more than %d characters", page, MAX_SNIPPET_WIDTH)
                    .isEmpty();
        }
    }

    /** The build runs these files with the dependencies that the page names. */
    @Test
    void wireMockPageShowsItsTestedExamples() throws IOException {
        String page = Files.readString(README.resolveSibling("docs/getting-started/wiremock.md"));

        assertThat(page.split("~~~java")).hasSize(3);
        for (String name : List.of("UserServiceTest", "CanaryTest")) {
            Path source = Path.of("../wiremock/src/test/java/com/example/orders", name + ".java");
            assertThat(page).contains(Files.readString(source).replaceFirst("package .*\n\n", ""));
        }
    }

    @ParameterizedTest
    @MethodSource("pages")
    void linksResolve(Path page) throws IOException {
        for (MatchResult link : LINK.matcher(Files.readString(page)).results().toList()) {
            Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
            assertThat(target).exists();
            if (!link.group(2).isEmpty()) {
                assertThat(anchors(target)).as(link.group()).contains(link.group(2));
            }
        }
    }

    /** Checks paths relative to the repository root. Files that the reader or the build creates need not exist. */
    @ParameterizedTest
    @MethodSource("pages")
    void namedFoldersExist(Path page) throws IOException {
        Path root = README.resolveSibling("");
        for (MatchResult path : PATH.matcher(Files.readString(page)).results().toList()) {
            boolean isBuildOutput = path.group().contains("/target/");
            if (isBuildOutput || Files.isDirectory(root.resolve(path.group(1)))) {
                String relativePath = path.group().replaceFirst("/target/.*", "/pom.xml");
                assertThat(root.resolve(relativePath).getParent())
                        .as(path.group())
                        .exists();
            }
        }
    }

    /** Messages, Javadoc, poms and scripts name pages by their path from the repository's root. */
    @Test
    @Tag("extended")
    void pagesNamedInSourcesExist() throws IOException {
        List<Path> sources = sources();

        assertThat(sources).isNotEmpty();
        for (Path source : sources) {
            String text = Files.readString(source, ISO_8859_1);
            for (MatchResult reference : PAGE.matcher(text).results().toList()) {
                Path page = README.resolveSibling(reference.group(1));
                assertThat(page).as("named in %s", source).exists();
                if (reference.group(2) != null) {
                    assertThat(anchors(page)).as("named in %s", source).contains(reference.group(2));
                }
            }
        }
    }

    /** Except in a link, a guide may only name the test classes that its own examples define. */
    @Test
    void guidesNameNoTestClass() throws IOException {
        List<String> tests = sources().stream()
                .map(file -> file.getFileName().toString())
                .filter(name -> name.endsWith("Test.java"))
                .map(name -> name.replace(".java", ""))
                .toList();
        List<Path> guides = pages().filter(page ->
                        page.getParent().endsWith("guides") || page.getParent().endsWith("getting-started"))
                .toList();

        assertThat(guides).isNotEmpty();
        for (Path guide : guides) {
            String text = Files.readString(guide).replaceAll("]\\([^)]*\\)", "]");
            assertThat(Pattern.compile("\\W+").splitAsStream(text).filter(tests::contains))
                    .as("test classes in %s", guide)
                    .allMatch(name -> text.contains("class " + name + " "));
        }
    }

    /** Returns the repository's sources, build files and scripts, without build output. */
    private static List<Path> sources() throws IOException {
        return SourceFiles.findIn(README.getParent(), SOURCE_NAME);
    }

    /** Returns the anchors that GitHub generates for the page's headings. */
    private static Stream<String> anchors(Path page) throws IOException {
        return HEADING.matcher(Files.readString(page))
                .results()
                .map(heading -> heading.group(1).toLowerCase(Locale.ROOT))
                .map(heading -> heading.replaceAll("[^\\w -]", "").replace(' ', '-'));
    }

    @Test
    void readmeStaysShort() throws IOException {
        assertThat(Files.readAllLines(README)).hasSizeLessThanOrEqualTo(150);
    }

    @Test
    void readmeHasAtMostThreeLinksBeforeItsFirstCommand() throws IOException {
        String introduction = Files.readString(README).split("```", 2)[0];

        assertThat(Pattern.compile("]\\(").matcher(introduction).results()).hasSizeLessThanOrEqualTo(3);
    }
}
