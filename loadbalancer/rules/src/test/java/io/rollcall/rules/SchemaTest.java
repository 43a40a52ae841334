package io.rollcall.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that the schema and the reader agree, as far as a schema can express the rules. */
class SchemaTest {

    /** Excludes documents with aliases, because the validator's YAML parser treats an alias as a string. */
    static Stream<String> good() {
        return Examples.named("good").filter(example -> !example.contains("anchors"));
    }

    static Stream<Examples.Bad> bad() {
        return Examples.bad("bad").filter(Examples.Bad::isSchemasBusiness);
    }

    @ParameterizedTest
    @MethodSource("good")
    void schemaAcceptsValidDocuments(String example) {
        assertThat(Schema.errors(JsonTabs.toBlanks(Examples.text(example)))).isEmpty();
        assertThat(RuleDocument.parse(Examples.text(example), example)).isNotNull();
    }

    @ParameterizedTest
    @MethodSource("bad")
    void schemaRejectsInvalidDocuments(Examples.Bad example) {
        assertThat(Schema.errors(example.text())).isNotEmpty();
    }
}
