package io.rollcall.ai.spring;

import io.modelcontextprotocol.spec.McpSchema.Implementation;
import io.modelcontextprotocol.spec.McpSchema.Tool;
import org.springframework.ai.mcp.McpConnectionInfo;
import org.springframework.ai.mcp.McpToolNamePrefixGenerator;

/**
 * Combines the connection name and the tool name, as in {@code inventory_book}. Models accept names of up to 64
 * letters, digits, {@code _} and {@code -}. If either part is too long or has other characters, that part is sanitized
 * and gets a hash suffix. The connection part never contains {@code _}, so one server cannot claim the tool names of
 * another server.
 */
class ToolNames implements McpToolNamePrefixGenerator {
    private static final int MAX_LENGTH = 64;
    private static final int MAX_CONNECTION_LENGTH = 31;

    @Override
    public String prefixedToolName(McpConnectionInfo connection, Tool tool) {
        String prefix = sanitize(connectionOf(connection.clientInfo()), "[^a-zA-Z0-9-]", MAX_CONNECTION_LENGTH) + "_";
        return prefix + sanitize(tool.name(), "[^a-zA-Z0-9_-]", MAX_LENGTH - prefix.length());
    }

    /**
     * Extracts the connection name from Spring AI's client name, which has the form {@code application - connection}.
     */
    static String connectionOf(Implementation client) {
        return client.name().replaceFirst("^.* - ", "");
    }

    private static String sanitize(String name, String invalidCharacters, int maxLength) {
        String sanitizedName = name.replaceAll(invalidCharacters, "-");
        if (sanitizedName.equals(name) && name.length() <= maxLength) {
            return name;
        }
        String hash = String.format("-%08x", name.hashCode());
        return sanitizedName.substring(0, Math.min(sanitizedName.length(), maxLength - hash.length())) + hash;
    }
}
