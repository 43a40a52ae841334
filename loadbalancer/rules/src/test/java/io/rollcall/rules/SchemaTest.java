package io.rollcall.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that the schema and the reader agree, as far as a schema can express the rules. */
class SchemaTest {

    /** Excludes documents with aliases, because the validator's YAML parser treats an alias as a string. */
    static Stream<String> validDocuments() {
        return Examples.listNames("good").filter(example -> !example.contains("anchors"));
    }

    static Stream<Examples.InvalidDocument> invalidDocuments() {
        return Examples.invalidDocuments("bad").filter(Examples.InvalidDocument::isDetectableBySchema);
    }

    @ParameterizedTest
    @MethodSource("validDocuments")
    void schemaAcceptsValidDocuments(String example) {
        assertThat(Schema.errors(JsonTabs.replaceWithSpaces(Examples.text(example))))
                .isEmpty();
        assertThat(RuleDocument.parse(Examples.text(example), example)).isNotNull();
    }

    @ParameterizedTest
    @MethodSource("invalidDocuments")
    void schemaRejectsInvalidDocuments(Examples.InvalidDocument example) {
        assertThat(Schema.errors(example.text())).isNotEmpty();
    }
}
