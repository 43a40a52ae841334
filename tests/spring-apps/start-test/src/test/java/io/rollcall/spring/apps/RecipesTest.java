package io.rollcall.spring.apps;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.openrewrite.ExecutionContext;
import org.openrewrite.HttpSenderExecutionContextView;
import org.openrewrite.InMemoryExecutionContext;
import org.openrewrite.Recipe;
import org.openrewrite.Result;
import org.openrewrite.SourceFile;
import org.openrewrite.Tree;
import org.openrewrite.config.Environment;
import org.openrewrite.config.YamlResourceLoader;
import org.openrewrite.internal.InMemoryLargeSourceSet;
import org.openrewrite.ipc.http.HttpSender;
import org.openrewrite.java.JavaParser;
import org.openrewrite.java.marker.JavaProject;
import org.openrewrite.java.marker.JavaSourceSet;
import org.openrewrite.maven.MavenExecutionContextView;
import org.openrewrite.maven.MavenParser;
import org.openrewrite.maven.tree.MavenRepository;

/** Runs the OpenRewrite recipes of docs/guides/migrating.md on two applications with a common parent pom. */
class RecipesTest {
    private static final String CLOUD = "org.springframework.cloud";
    private static final String VERSION = "0.1.0-SNAPSHOT";
    /** The parent pom manages versions either directly or through a BOM. */
    private static final String MANAGED_VERSIONS =
            dependencyManagement(Stream.of("config", "loadbalancer", "netflix-eureka-client", "consul-discovery")
                    .map(starter -> dependency(CLOUD, "spring-cloud-starter-" + starter, "5.1.0"))
                    .collect(Collectors.joining()));

    private static final String BOM = dependencyManagement(dependency(CLOUD, "spring-cloud-dependencies", "2026.0.0")
            .replace("</version>", "</version><type>pom</type><scope>import</scope>"));
    private static final Path STARTERS = Path.of("..", "..", "..", "sdk-spring-starter");

    @ParameterizedTest(name = "{0} of {3}")
    @CsvSource({
        "FromEureka, netflix-eureka-client, eureka, rollcall-spring-boot-starter, .",
        "FromEureka, netflix-eureka-client, eureka, rollcall-spring-boot3-starter, boot3",
        "FromConsul, consul-discovery, consul, rollcall-spring-boot-starter, .",
        "FromConsul, consul-discovery, consul, rollcall-spring-boot3-starter, boot3"
    })
    void replacesDependenciesOfApplicationsWithOldClient(
            String name, String client, String backend, String starter, String module) throws IOException {
        String oldStarter = "spring-cloud-starter-" + client;
        String otherDependencies = dependency(CLOUD, "spring-cloud-starter-config", "");
        String versions = backend.equals("eureka") ? MANAGED_VERSIONS : BOM;
        String parent = pom("parent", "<packaging>pom</packaging>" + versions);

        List<Result> changes = runRecipe(
                recipe(module, name),
                "class App { org.springframework.boot.SpringApplication app; }",
                Stream.of(
                        parent,
                        module("moving", dependency(CLOUD, oldStarter, "") + otherDependencies),
                        module("other", otherDependencies)));

        assertThat(changes).hasSize(1);
        assertThat(Poms.dependencies(
                        Objects.requireNonNull(changes.get(0).getAfter()).printAll()))
                .containsExactlyInAnyOrder(
                        dependency("io.rollcall", starter, VERSION),
                        dependency("io.rollcall", "rollcall-backend-" + backend, VERSION),
                        dependency(CLOUD, "spring-cloud-starter-loadbalancer", ""),
                        otherDependencies);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"class Shared { org.springframework.boot.SpringApplicationBuilder app; }", "class Plain {}"})
    void addsDependenciesToModulesThatDoNotStartAnApplication(String source) throws IOException {
        String parent = pom("parent", "<packaging>pom</packaging>" + BOM);
        String sharedModule = module("shared", dependency(CLOUD, "spring-cloud-starter-netflix-eureka-client", ""));

        List<Result> changes = runRecipe(recipe(".", "FromEureka"), source, Stream.of(parent, sharedModule));

        assertThat(changes).hasSize(1);
        assertThat(Poms.dependencies(
                        Objects.requireNonNull(changes.get(0).getAfter()).printAll()))
                .containsExactlyInAnyOrder(
                        dependency("io.rollcall", "rollcall-spring-boot-starter", VERSION),
                        dependency("io.rollcall", "rollcall-backend-eureka", VERSION),
                        dependency(CLOUD, "spring-cloud-starter-loadbalancer", ""));
    }

    private static Recipe recipe(String module, String name) throws IOException {
        Path recipes = STARTERS.resolve(module).resolve("target/classes/META-INF/rewrite/rollcall.yml");
        return Environment.builder()
                .load(new YamlResourceLoader(Files.newInputStream(recipes), recipes.toUri(), new Properties()))
                .build()
                .activateRecipes("io.rollcall." + name);
    }

    /** Runs the recipe on these poms, each with the given Java source, and returns the changes. */
    private static List<Result> runRecipe(Recipe recipe, String java, Stream<String> poms) {
        ExecutionContext context = context();
        List<SourceFile> sources = MavenParser.builder()
                .build()
                .parse(context, poms.toArray(String[]::new))
                .flatMap(pom -> Stream.of(pom, parse(java, context))
                        .map(source -> addToProject(new JavaProject(Tree.randomId(), "p", null), source)))
                .toList();
        return recipe.run(new InMemoryLargeSourceSet(sources), context)
                .getChangeset()
                .getAllResults();
    }

    private static SourceFile addToProject(JavaProject project, SourceFile source) {
        return source.withMarkers(source.getMarkers().add(project));
    }

    private static SourceFile parse(String java, ExecutionContext context) {
        SourceFile source = JavaParser.fromJavaVersion()
                .dependsOn(
                        "package org.springframework.boot; public class SpringApplication {}",
                        "package org.springframework.boot; public class SpringApplicationBuilder {}")
                .build()
                .parse(context, java)
                .findFirst()
                .orElseThrow();
        return source.withMarkers(
                source.getMarkers().add(new JavaSourceSet(Tree.randomId(), "main", List.of(), Map.of())));
    }

    /** Returns a context whose fake Maven repository serves any pom, so the test needs no network. */
    private static ExecutionContext context() {
        ExecutionContext context = new InMemoryExecutionContext(failure -> {
            throw new AssertionError(failure);
        });
        HttpSenderExecutionContextView.view(context).setHttpSender(request -> {
            String[] path = request.getUrl().getPath().split("/");
            String body = path.length > 4 && request.getUrl().getPath().endsWith(".pom")
                    ? pom(path[path.length - 3], path[path.length - 3].endsWith("dependencies") ? MANAGED_VERSIONS : "")
                            .replace(">1<", ">" + path[path.length - 2] + "<")
                    : "<metadata><versioning><versions><version>" + VERSION
                            + "</version></versions></versioning></metadata>";
            return new HttpSender.Response(200, new ByteArrayInputStream(body.getBytes(UTF_8)), () -> {});
        });
        MavenExecutionContextView.view(context)
                .setAddLocalRepository(false)
                .setAddCentralRepository(false)
                .setRepositories(List.of(MavenRepository.builder()
                        .id("all")
                        .uri("https://poms.invalid")
                        .releases(true)
                        .snapshots(true)
                        .knownToExist(true)
                        .build()));
        return context;
    }

    private static String module(String name, String dependencies) {
        return pom(
                name,
                "<parent><groupId>g</groupId><artifactId>parent</artifactId><version>1</version></parent><dependencies>"
                        + dependencies + "</dependencies>");
    }

    private static String pom(String artifact, String content) {
        return "<project><modelVersion>4.0.0</modelVersion><groupId>g</groupId><artifactId>" + artifact
                + "</artifactId><version>1</version>" + content + "</project>";
    }

    private static String dependencyManagement(String dependencies) {
        return "<dependencyManagement><dependencies>" + dependencies + "</dependencies></dependencyManagement>";
    }

    private static String dependency(String group, String artifact, String version) {
        return "<dependency><groupId>" + group + "</groupId><artifactId>" + artifact + "</artifactId>"
                + (version.isEmpty() ? "" : "<version>" + version + "</version>") + "</dependency>";
    }
}
