package io.rollcall.mock.dialects.real;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.dialects.real.Server.Message;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Sends the same requests to a real server and to Rollcall's emulation of it, and compares responses and stored
 * entries.
 */
abstract class Comparison {
    static final JsonMapper JSON = new JsonMapper();

    private static final Path PAGE = Path.of("../..", "docs/reference/dialects.md");

    /** Returns the requests of each test case, keyed by the case's description. */
    abstract Map<String, List<Message>> cases();

    abstract Server realServer();

    /** Returns the server's entries in a fixed order, limited to the fields that clients use. */
    abstract Map<String, JsonNode> entries(Server server);

    /** Removes all entries. */
    abstract void clear(Server server);

    abstract Map<String, String> intendedDifferences();

    @Test
    void dialectDiffersAsDocumentedOnly() throws IOException {
        Map<String, String> differences = new LinkedHashMap<>();
        try (MockRegistry registry = MockRegistry.start()) {
            Server dialect = new Server(registry.uri());
            cases().forEach((name, messages) -> {
                String expected = outcome(realServer(), messages);
                String actual = outcome(dialect, messages);
                if (!expected.equals(actual)) {
                    differences.put(name, "\n  real: " + expected + "\n  mock: " + actual);
                }
            });
        }

        String page = Files.readString(PAGE);
        intendedDifferences().forEach((cases, reason) -> {
            Pattern pattern = Pattern.compile(cases);
            assertThat(differences
                            .keySet()
                            .removeIf(name -> pattern.matcher(name).matches()))
                    .as("a difference in %s, as documented", cases)
                    .isTrue();
            assertThat(page).contains(reason);
        });
        assertThat(differences).isEmpty();
    }

    /** Returns a copy of {@code object} with only the given fields, in that order. */
    static ObjectNode selectFields(JsonNode object, String... fields) {
        ObjectNode part = JSON.createObjectNode();
        List.of(fields).forEach(field -> part.set(field, object.path(field)));
        return part;
    }

    /** Adds metadata sorted by key, because each server uses a different order. */
    static void addSorted(ObjectNode part, JsonNode metadata) {
        metadata.properties().stream()
                .sorted(Map.Entry.comparingByKey())
                .forEach(entry -> part.set("metadata " + entry.getKey(), entry.getValue()));
    }

    private String outcome(Server server, List<Message> messages) {
        List<Object> outcome = new ArrayList<>();
        messages.forEach(message -> outcome.add(server.send(message)));
        outcome.add(entries(server));
        clear(server);
        return outcome.toString();
    }
}
