package io.rollcall.ai.spring;

import io.modelcontextprotocol.spec.McpSchema.Implementation;
import io.modelcontextprotocol.spec.McpSchema.Tool;
import org.springframework.ai.mcp.McpConnectionInfo;
import org.springframework.ai.mcp.McpToolNamePrefixGenerator;

/**
 * Names a tool after its connection and itself: {@code inventory_book}. Models take 64 letters, digits, {@code _} and
 * {@code -}; a part with others, or a longer one, ends with its hash. The first {@code _} ends the connection's part,
 * so no server can take a name of another one.
 */
class ToolNames implements McpToolNamePrefixGenerator {
    private static final int LONGEST = 64;
    private static final int LONGEST_CONNECTION = 31;

    @Override
    public String prefixedToolName(McpConnectionInfo connection, Tool tool) {
        String prefix = legal(connectionOf(connection.clientInfo()), "[^a-zA-Z0-9-]", LONGEST_CONNECTION) + "_";
        return prefix + legal(tool.name(), "[^a-zA-Z0-9_-]", LONGEST - prefix.length());
    }

    /** Spring AI's name for a client is that of the application, " - ", and that of the connection. */
    static String connectionOf(Implementation client) {
        return client.name().replaceFirst("^.* - ", "");
    }

    private static String legal(String name, String others, int longest) {
        String legal = name.replaceAll(others, "-");
        if (legal.equals(name) && name.length() <= longest) {
            return name;
        }
        String hash = String.format("-%08x", name.hashCode());
        return legal.substring(0, Math.min(legal.length(), longest - hash.length())) + hash;
    }
}
