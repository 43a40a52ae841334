package io.rollcall.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.w3c.dom.Document;

/** Gradle picks the highest version that any pom declares, so ours must not pass on a newer Spring or JUnit. */
class PublishedPomsTest {
    private static final String VERSION_RAISING_DEPENDENCIES = """
            /project/dependencies/dependency
              [starts-with(groupId, 'org.springframework') or starts-with(groupId, 'org.junit')]
              [scope = 'compile' or scope = 'runtime'][not(optional = 'true')]
              [not(artifactId = 'spring-boot-starter' and version = '4.0.0')]/artifactId""";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "sdk-spring-starter",
                "sdk-spring-starter/test",
                "sdk-grpc",
                "mock-registry/junit",
                "mock-registry/contract"
            })
    void doesNotRaiseSpringOrJUnitVersion(String module) throws Exception {
        Document pom = DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(Path.of("../..", module, "target/.flattened-pom.xml").toFile());

        assertThat(XPathFactory.newInstance().newXPath().evaluate(VERSION_RAISING_DEPENDENCIES, pom))
                .isEmpty();
    }
}
