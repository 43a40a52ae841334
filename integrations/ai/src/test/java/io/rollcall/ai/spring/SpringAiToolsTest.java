package io.rollcall.ai.spring;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.modelcontextprotocol.client.transport.customizer.McpSyncHttpClientRequestCustomizer;
import io.rollcall.mock.MockRegistry;
import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.ai.mcp.McpToolFilter;
import org.springframework.ai.mcp.McpToolNamePrefixGenerator;
import org.springframework.ai.mcp.SyncMcpToolCallbackProvider;
import org.springframework.ai.mcp.client.common.autoconfigure.McpClientAutoConfiguration;
import org.springframework.ai.mcp.client.common.autoconfigure.McpToolCallbackAutoConfiguration;
import org.springframework.ai.mcp.client.httpclient.autoconfigure.StreamableHttpHttpClientTransportAutoConfiguration;
import org.springframework.ai.mcp.customizer.McpClientCustomizer;
import org.springframework.ai.tool.ToolCallbackProvider;
import org.springframework.ai.tool.execution.ToolExecutionException;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Tests Spring AI's MCP client with connections to services. */
@Tag("extended")
class SpringAiToolsTest {

    private final MockRegistry registry =
            MockRegistry.builder().ttl(Duration.ofHours(1)).start();
    private final List<ToolServer> servers = new ArrayList<>();
    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    RollcallAutoConfiguration.class,
                    RollcallToolsAutoConfiguration.class,
                    StreamableHttpHttpClientTransportAutoConfiguration.class,
                    McpClientAutoConfiguration.class,
                    McpToolCallbackAutoConfiguration.class))
            .withPropertyValues(
                    "rollcall.registry=" + registry.uri(),
                    "spring.ai.mcp.client.streamable-http.connections.inventory.url=http://inventory",
                    "spring.ai.mcp.client.streamable-http.connections.orders.url=http://orders");

    @AfterEach
    void stop() {
        servers.forEach(ToolServer::close);
        registry.close();
    }

    private ToolServer start(String service, String... tools) throws IOException {
        ToolServer server = ToolServer.start(registry, service, tools);
        servers.add(server);
        return server;
    }

    private static List<String> names(ToolCallbackProvider tools) {
        return Stream.of(tools.getToolCallbacks())
                .map(tool -> tool.getToolDefinition().name())
                .toList();
    }

    private static void awaitNames(ToolCallbackProvider tools, String... names) {
        await().atMost(AWAIT_TIMEOUT)
                .untilAsserted(() -> assertThat(names(tools)).containsExactlyInAnyOrder(names));
    }

    private static String call(ToolCallbackProvider tools, String name) {
        return Stream.of(tools.getToolCallbacks())
                .filter(tool -> tool.getToolDefinition().name().equals(name))
                .findFirst()
                .map(tool -> tool.call("{}"))
                .orElseThrow();
    }

    @Test
    void listsToolsOfServiceThatStartsLater() throws IOException {
        start("inventory", "book", "stock");
        application.run(context -> {
            ToolCallbackProvider tools = context.getBean(ToolCallbackProvider.class);
            awaitNames(tools, "inventory_book", "inventory_stock");

            ToolServer orders = start("orders", "book");

            awaitNames(tools, "inventory_book", "inventory_stock", "orders_book");
            assertThat(call(tools, "orders_book")).contains(orders.id);
        });
    }

    @Test
    void listsOtherToolsWhenOneServerIsUnresponsive() throws IOException {
        start("inventory", "book", "book");
        ToolServer orders = start("orders", "book");
        orders.unresponsive = true;

        application.run(context -> awaitNames(context.getBean(ToolCallbackProvider.class), "inventory_book"));
    }

    @ParameterizedTest
    @MethodSource
    void skipsInvalidOrOversizedToolListsUntilFixed(String list) throws IOException {
        ToolServer orders = start("orders", "book");
        orders.listOverride = list;
        start("inventory", "book");
        application.run(context -> {
            ToolCallbackProvider tools = context.getBean(ToolCallbackProvider.class);
            awaitNames(tools, "inventory_book");

            orders.listOverride = null;

            awaitNames(tools, "inventory_book", "orders_book");
        });
    }

    static Stream<String> skipsInvalidOrOversizedToolListsUntilFixed() {
        return Stream.of(
                "[]",
                "{\"tools\":7}",
                "{\"tools\":[],\"nextCursor\":\"again\"}",
                ToolServer.toolListJson(
                        IntStream.range(0, 1_000).mapToObj(i -> "tool" + i).toList()),
                ToolServer.toolListJson(List.of("x".repeat(2_000_000))));
    }

    @Test
    void keepsSessionOnInstanceUntilItDrains() throws IOException {
        ToolServer firstServer = start("inventory", "book");
        ToolServer secondServer = start("inventory", "book", "stock");
        application.run(context -> {
            ToolCallbackProvider tools = context.getBean(ToolCallbackProvider.class);
            await().atMost(AWAIT_TIMEOUT).until(() -> !names(tools).isEmpty());
            ToolServer sessionServer = firstServer.sessions.isEmpty() ? secondServer : firstServer;
            ToolServer otherServer = sessionServer == firstServer ? secondServer : firstServer;
            for (int i = 0; i < 5; i++) {
                assertThat(call(tools, "inventory_book")).contains(sessionServer.id);
            }

            sessionServer.drain();

            awaitNames(
                    tools,
                    otherServer.tools.stream().map(tool -> "inventory_" + tool).toArray(String[]::new));
            assertThat(sessionServer.sessions).as("ended, so that it can stop").isEmpty();
            assertThat(call(tools, "inventory_book")).contains(otherServer.id);
        });
    }

    /** The registry does not know yet that the session's instance has died. */
    @Test
    void refreshesToolsWhenSessionRestartsOnAnotherInstance() throws IOException {
        start("inventory", "book");
        start("inventory", "book", "stock");
        application.run(context -> {
            ToolCallbackProvider tools = context.getBean(ToolCallbackProvider.class);
            await().atMost(AWAIT_TIMEOUT).until(() -> !names(tools).isEmpty());
            ToolServer sessionServer = servers.get(servers.get(0).sessions.isEmpty() ? 1 : 0);
            ToolServer otherServer = servers.get(sessionServer == servers.get(0) ? 1 : 0);

            sessionServer.kill();

            assertThatThrownBy(() -> call(tools, "inventory_book")).isInstanceOf(ToolExecutionException.class);
            awaitNames(
                    tools,
                    otherServer.tools.stream().map(tool -> "inventory_" + tool).toArray(String[]::new));
        });
    }

    @Test
    void runningCallCompletesOnDrainingInstance() throws IOException {
        start("inventory", "book");
        start("inventory", "book");
        application.run(context -> {
            ToolCallbackProvider tools = context.getBean(ToolCallbackProvider.class);
            awaitNames(tools, "inventory_book");
            ToolServer sessionServer = servers.get(servers.get(0).sessions.isEmpty() ? 1 : 0);
            ToolServer otherServer = servers.get(sessionServer == servers.get(0) ? 1 : 0);
            CountDownLatch responseGate = new CountDownLatch(1);
            sessionServer.onCall = () -> assertThatNoException().isThrownBy(responseGate::await);
            CompletableFuture<String> call = CompletableFuture.supplyAsync(() -> call(tools, "inventory_book"));
            await().atMost(AWAIT_TIMEOUT).until(() -> sessionServer.calls.get() == 1);

            sessionServer.drain();
            await().atMost(AWAIT_TIMEOUT).until(() -> !otherServer.sessions.isEmpty());
            assertThat(call(tools, "inventory_book")).contains(otherServer.id);
            responseGate.countDown();

            assertThat(call.get(1, TimeUnit.MINUTES)).contains(sessionServer.id);
            await("its end, so that it can stop").atMost(AWAIT_TIMEOUT).until(sessionServer.sessions::isEmpty);
        });
    }

    /** Tokens often expire after five minutes, whereas a session can last for days. */
    @Test
    void movedSessionUsesLatestToken() throws IOException {
        start("inventory", "book");
        start("inventory", "book");
        AtomicInteger tokens = new AtomicInteger();
        McpSyncHttpClientRequestCustomizer authorization = (request, method, uri, body, context) ->
                request.setHeader("Authorization", "Bearer " + tokens.incrementAndGet());
        application
                .withBean(McpSyncHttpClientRequestCustomizer.class, () -> authorization)
                .run(context -> {
                    ToolCallbackProvider tools = context.getBean(ToolCallbackProvider.class);
                    awaitNames(tools, "inventory_book");
                    ToolServer sessionServer =
                            servers.get(servers.get(0).sessions.isEmpty() ? 1 : 0);
                    ToolServer otherServer = servers.get(sessionServer == servers.get(0) ? 1 : 0);

                    sessionServer.drain();

                    await().atMost(AWAIT_TIMEOUT).until(() -> otherServer.authorization != null);
                    assertThat(otherServer.authorization).isNotEqualTo(sessionServer.authorization);
                });
    }

    @Test
    void callInProgressFailsOnceWhenItsInstanceDies() throws IOException {
        start("inventory", "book");
        start("inventory", "book");
        application.run(context -> {
            ToolCallbackProvider tools = context.getBean(ToolCallbackProvider.class);
            awaitNames(tools, "inventory_book");
            ToolServer sessionServer = servers.get(servers.get(0).sessions.isEmpty() ? 1 : 0);
            sessionServer.onCall = sessionServer::kill;

            assertThatThrownBy(() -> call(tools, "inventory_book")).isInstanceOf(ToolExecutionException.class);

            assertThat(call(tools, "inventory_book")).doesNotContain(sessionServer.id);
            assertThat(servers).extracting(server -> server.calls.get()).containsExactlyInAnyOrder(1, 1);
        });
    }

    @Test
    void usesCustomNameGeneratorAndFilter() throws IOException {
        start("inventory", "book", "stock");
        application
                .withBean(McpToolNamePrefixGenerator.class, () -> (connection, tool) -> "my_" + tool.name())
                .withBean(
                        McpToolFilter.class,
                        () -> (connection, tool) -> tool.name().equals("stock"))
                .run(context -> awaitNames(context.getBean(ToolCallbackProvider.class), "my_stock"));
    }

    @Test
    void usesDefaultNamesIfSeveralGeneratorsExist() throws IOException {
        start("inventory", "book");
        application
                .withBean("one", McpToolNamePrefixGenerator.class, () -> (connection, tool) -> "one_" + tool.name())
                .withBean("other", McpToolNamePrefixGenerator.class, () -> (connection, tool) -> "other_" + tool.name())
                .run(context -> awaitNames(context.getBean(ToolCallbackProvider.class), "inventory_book"));
    }

    @Test
    void backsOffWhenRollcallIsDisabled() {
        application
                .withPropertyValues("rollcall.enabled=false", "spring.ai.mcp.client.initialized=false")
                .run(context -> assertThat(context)
                        .hasNotFailed()
                        .getBean(ToolCallbackProvider.class)
                        .hasSameClassAs(SyncMcpToolCallbackProvider.builder().build()));
    }

    /** Spring AI 1.1 does not have these customizers. */
    @Test
    void backsOffWithoutMcpClient() {
        new ApplicationContextRunner()
                .withClassLoader(new FilteredClassLoader(McpClientCustomizer.class))
                .withConfiguration(
                        AutoConfigurations.of(RollcallAutoConfiguration.class, RollcallToolsAutoConfiguration.class))
                .withPropertyValues("rollcall.registry=" + registry.uri())
                .run(context ->
                        assertThat(context).hasNotFailed().doesNotHaveBean(RollcallToolsAutoConfiguration.class));
    }
}
