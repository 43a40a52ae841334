package io.rollcall.ai.spring;

import io.modelcontextprotocol.client.McpSyncClient;
import io.modelcontextprotocol.client.transport.HttpClientStreamableHttpTransport;
import io.rollcall.DiscoveredService;
import io.rollcall.Rollcall;
import io.rollcall.internal.jdkclient.BalancedHttpClient;
import io.rollcall.model.ServiceInstance;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import org.springframework.ai.mcp.McpConnectionInfo;
import org.springframework.ai.mcp.McpToolFilter;
import org.springframework.ai.mcp.McpToolNamePrefixGenerator;
import org.springframework.ai.mcp.SyncMcpToolCallback;
import org.springframework.ai.mcp.ToolContextToMcpMetaConverter;
import org.springframework.ai.mcp.client.common.autoconfigure.properties.McpClientCommonProperties;
import org.springframework.ai.mcp.customizer.McpClientCustomizer;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;

/**
 * Load-balances the calls of Spring AI's MCP client to servers whose {@code url} is a service name. Each server's tool
 * list is fetched separately, so one failing server does not affect the tools of other servers.
 */
@AutoConfiguration(
        afterName = "io.rollcall.spring.autoconfigure.RollcallAutoConfiguration",
        beforeName = "org.springframework.ai.mcp.client.common.autoconfigure.McpToolCallbackAutoConfiguration")
@ConditionalOnClass({McpClientCustomizer.class, McpClientCommonProperties.class})
@ConditionalOnBean(Rollcall.class)
record RollcallToolsAutoConfiguration(Rollcall rollcall, Environment environment) {

    @Bean
    McpClientCustomizer<HttpClientStreamableHttpTransport.Builder> rollcallToolTransport() {
        BalancedHttpClient http = BalancedHttpClient.wrap(ToolSessions.newClient(rollcall));
        return (connection, transport) ->
                findService(connection).ifPresent(service -> transport.clientBuilder(http.asBuilder()));
    }

    @Bean
    @ConditionalOnMissingBean
    McpToolNamePrefixGenerator rollcallToolNames() {
        return new ToolNames();
    }

    @Bean(autowireCandidate = false)
    @Lazy
    ServiceTools rollcallTools(
            ObjectProvider<List<McpSyncClient>> clients,
            ObjectProvider<McpToolFilter> filter,
            ObjectProvider<McpToolNamePrefixGenerator> generators,
            ObjectProvider<ToolContextToMcpMetaConverter> context) {
        McpToolNamePrefixGenerator nameGenerator = generators.getIfUnique(ToolNames::new);
        McpToolFilter toolFilter = filter.getIfUnique(() -> (connection, tool) -> true);
        ToolContextToMcpMetaConverter converter = context.getIfUnique(ToolContextToMcpMetaConverter::defaultConverter);
        return new ServiceTools(clients.stream().flatMap(List::stream).toList(), this::instances, (client, tools) -> {
            McpConnectionInfo connection = new McpConnectionInfo(
                    client.getClientCapabilities(), client.getClientInfo(), client.getCurrentInitializationResult());
            return tools.stream()
                    .filter(tool -> toolFilter.test(connection, tool))
                    .map(tool -> SyncMcpToolCallback.builder()
                            .mcpClient(client)
                            .tool(tool)
                            .prefixedToolName(nameGenerator.prefixedToolName(connection, tool))
                            .toolContextToMcpMetaConverter(converter)
                            .build());
        });
    }

    /**
     * Replaces Spring AI's tool provider, which fails completely if a single MCP server fails. Also stops Spring AI
     * from initializing the MCP clients at startup, because startup would then wait for every server.
     */
    @Bean
    static BeanPostProcessor rollcallToolProvider(BeanFactory beans) {
        return new BeanPostProcessor() {
            @Override
            public Object postProcessAfterInitialization(Object bean, String name) {
                if (bean instanceof McpClientCommonProperties client) {
                    client.setInitialized(false);
                }
                return name.equals("mcpToolCallbacks") ? beans.getBean("rollcallTools") : bean;
            }
        };
    }

    private List<ServiceInstance> instances(McpSyncClient client) {
        return findService(ToolNames.connectionOf(client.getClientInfo()))
                .map(DiscoveredService::instances)
                .orElse(List.of());
    }

    private Optional<DiscoveredService> findService(String connection) {
        return Optional.ofNullable(environment.getProperty(
                        "spring.ai.mcp.client.streamable-http.connections." + connection + ".url"))
                .flatMap(url -> rollcall.serviceOf(URI.create(url)));
    }
}
