package io.rollcall.production;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks what needs no servers. */
class ProductionPageTest {
    @Test
    void hasFewerThan1000WordsBesidesItsCode() {
        String prose = ProductionPage.TEXT.replaceAll("(?s)```.*?```", "");

        assertThat(prose.split("\\s+").length).isLessThan(1_000);
    }

    @Test
    void showsClientOfTestedApplication() {
        assertThat(Application.MODULE.resolve("src/main/java/com/example/production/Clients.java"))
                .content()
                .endsWith(ProductionPage.find("```java\n(.*?)```"));
    }

    @Test
    void listsDependenciesOfTestedApplication() {
        String pom = TextFiles.read(Application.MODULE.resolve("pom.xml"));
        List<String> dependencies = Pattern.compile(
                        "<groupId>(.+)</groupId>\\s*<artifactId>(.+)</artifactId>\\s*</dependency>")
                .matcher(pom)
                .results()
                .map(match -> match.group(1) + ":" + match.group(2))
                .filter(dependency -> !dependency.matches(".*-(etcd|eureka|nacos|kubernetes|zookeeper)"))
                .toList();

        assertThat(ProductionPage.find("```text\n(.*?)```").lines())
                .map(line -> line.split(" ")[0])
                .containsExactlyElementsOf(dependencies);
    }
}
