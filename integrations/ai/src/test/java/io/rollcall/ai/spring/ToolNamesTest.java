package io.rollcall.ai.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.modelcontextprotocol.spec.McpSchema.ClientCapabilities;
import io.modelcontextprotocol.spec.McpSchema.Implementation;
import io.modelcontextprotocol.spec.McpSchema.Tool;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.ai.mcp.McpConnectionInfo;

class ToolNamesTest {

    private static String name(String connection, String tool) {
        return new ToolNames()
                .prefixedToolName(
                        new McpConnectionInfo(
                                ClientCapabilities.builder().build(),
                                Implementation.builder("my - agent - " + connection, "1")
                                        .build(),
                                null),
                        Tool.builder(tool, Map.of("type", "object")).build());
    }

    @Test
    void prefixesNameWithConnection() {
        assertThat(name("inventory", "book")).isEqualTo("inventory_book");
        assertThat(name("order-service", "find_book")).isEqualTo("order-service_find_book");
    }

    @ParameterizedTest
    @CsvSource({
        "inventory, files.read",
        "order_service, book",
        "an-inventory-with-a-name-that-is-long, a-tool-with-a-name-that-is-long-too",
        "inventory, 'Ü ☂'"
    })
    void producesNamesThatModelsAccept(String connection, String tool) {
        assertThat(name(connection, tool)).matches("[a-zA-Z0-9_-]{1,64}");
    }

    @Test
    void avoidsNameCollisionsBetweenServers() {
        assertThat(Set.of(name("a", "b_c"), name("a_b", "c"), name("a-b", "c"))).hasSize(3);
    }
}
