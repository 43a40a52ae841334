package com.example;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProductionPageTest {
    private static final Path PAGE = Path.of("../../docs/guides/production-without-spring.md");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "apps/quarkus/src/main/java/com/example/Rollcalls.java",
                "apps/quarkus/src/main/java/com/example/RollcallLifecycle.java",
                "apps/quarkus/src/main/java/com/example/Calls.java",
                "apps/quarkus/src/main/java/com/example/Orders.java",
                "apps/quarkus/src/test/java/com/example/RegistryResource.java",
                "apps/quarkus/src/main/resources/application.properties",
                "apps/micronaut/src/main/java/com/example/Rollcalls.java",
                "apps/micronaut/src/main/java/com/example/RollcallLifecycle.java",
                "apps/micronaut/src/main/java/com/example/Calls.java",
                "apps/micronaut/src/main/java/com/example/Orders.java",
                "apps/micronaut/src/main/resources/application.properties"
            })
    void showsTestedFile(Path file) throws IOException {
        assertThat(Files.readString(PAGE)).contains(Files.readString(file).replaceFirst("^package .*\n\n", ""));
    }
}
