package io.rollcall.ai.spring;

import io.modelcontextprotocol.client.McpSyncClient;
import io.modelcontextprotocol.spec.McpSchema.InitializeResult;
import io.modelcontextprotocol.spec.McpSchema.ListToolsResult;
import io.modelcontextprotocol.spec.McpSchema.Tool;
import io.rollcall.internal.call.CallTimer;
import io.rollcall.loadbalancer.internal.concurrent.DaemonThreads;
import io.rollcall.loadbalancer.internal.concurrent.Tasks;
import io.rollcall.model.ServiceInstance;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.ai.mcp.SyncMcpToolCallbackProvider;
import org.springframework.ai.tool.ToolCallback;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.task.SimpleAsyncTaskExecutor;

/**
 * Provides the latest known tools of all MCP servers. Each server is queried independently, so an unavailable or faulty
 * server does not delay other servers.
 *
 * <p><em>Concurrency:</em> thread-safe. The thread pool has one thread per server, and queries to a server never
 * overlap.
 */
class ServiceTools extends SyncMcpToolCallbackProvider implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceTools.class);

    /**
     * How often each MCP server is checked for changes. A stopping server keeps running for only one more second. This
     * interval must be shorter, so that the client can close its session in time.
     */
    private static final Duration REFRESH_INTERVAL = Duration.ofMillis(500);
    /**
     * The maximum time that requests wait for the first tool lists at startup. After the first server has responded,
     * requests wait at most one more second.
     */
    private static final long STARTUP_TIMEOUT_SECONDS = 10;

    private static final int MAX_TOOLS = 500;
    private static final int MAX_CHARACTERS = 1_000_000;

    private final Function<McpSyncClient, List<ServiceInstance>> instances;
    private final BiFunction<McpSyncClient, List<Tool>, Stream<ToolCallback>> toolConverter;
    private final List<Server> servers;
    private final ScheduledExecutorService scheduler;
    private final CompletableFuture<Void> startup;

    /**
     * Starts listing the tools of each client.
     *
     * @param instances returns the instances of a client's service, or an empty list if the client does not use a
     *     service
     * @param toolConverter converts a server's MCP tools to Spring AI tool callbacks
     */
    @SuppressWarnings("deprecation") // The builder that replaces this constructor cannot create a subclass.
    ServiceTools(
            List<McpSyncClient> clients,
            Function<McpSyncClient, List<ServiceInstance>> instances,
            BiFunction<McpSyncClient, List<Tool>, Stream<ToolCallback>> toolConverter) {
        super(List.of());
        this.instances = instances;
        this.toolConverter = toolConverter;
        servers = clients.stream().map(Server::new).toList();

        scheduler = Executors.newScheduledThreadPool(clients.size(), DaemonThreads.newFactory("rollcall-tools"));
        startup = CompletableFuture.allOf(
                servers.stream().map(server -> server.firstRefresh).toArray(CompletableFuture[]::new));
        CallTimer.completeAfter(startup, Duration.ofSeconds(STARTUP_TIMEOUT_SECONDS));
        servers.forEach(server ->
                Tasks.repeat(scheduler, Duration.ZERO, REFRESH_INTERVAL, server::refreshTools, server::onFailure));
    }

    @Override
    public ToolCallback[] getToolCallbacks() {
        startup.join();
        return servers.stream().flatMap(server -> server.tools.stream()).toArray(ToolCallback[]::new);
    }

    /**
     * Schedules a refresh of all tool lists. Spring AI also calls this method when a server announces changed tools.
     */
    @Override
    public void invalidateCache() {
        servers.forEach(server -> server.lastInstances = null);
    }

    /** Stops refreshing, and closes the MCP sessions while the HTTP client is still open. */
    @Override
    public void close() {
        scheduler.shutdownNow();
        Executor executor = new SimpleAsyncTaskExecutor("rollcall-tools-close-");
        CompletableFuture.allOf(servers.stream()
                        .map(server -> CompletableFuture.runAsync(server.client::closeGracefully, executor))
                        .toArray(CompletableFuture[]::new))
                .join();
    }

    /** Refreshes the tools of one server whenever its session or its instances change. */
    private final class Server {
        final McpSyncClient client;
        final CompletableFuture<Void> firstRefresh = new CompletableFuture<>();
        volatile List<ToolCallback> tools = List.of();
        /** The instances at the time of the last refresh, or null if a refresh is due. */
        volatile @Nullable List<ServiceInstance> lastInstances;

        private @Nullable InitializeResult session;
        private int failures;

        Server(McpSyncClient client) {
            this.client = client;
        }

        void refreshTools() {
            List<ServiceInstance> currentInstances = instances.apply(client);
            InitializeResult currentSession = client.getCurrentInitializationResult();
            if (!currentInstances.equals(lastInstances) || currentSession != session) {
                lastInstances = currentInstances;
                session = currentSession;
                tools = listTools();
                failures = 0;
                CallTimer.completeAfter(startup, Duration.ofSeconds(1));
            }
            firstRefresh.complete(null);
        }

        void onFailure(Throwable e) {
            lastInstances = null;
            firstRefresh.complete(null);
            if (++failures == 2) { // Ignore the first failure, which may only mean that the session expired.
                tools = List.of();
                String cause = NestedExceptionUtils.getMostSpecificCause(e).toString();
                LOG.warn(
                        "Failed to list the tools of {}; they are unavailable until the server responds: {}",
                        client.getClientInfo().name(),
                        cause.lines().findFirst().orElse(""));
            }
        }

        private List<ToolCallback> listTools() {
            // Keyed by name, because a request fails if two tools have the same name.
            Map<String, ToolCallback> toolsByName = new LinkedHashMap<>();
            int characters = 0;
            String cursor = null;
            for (int pages = 0; pages == 0 || (cursor != null && !cursor.isEmpty()); pages++) {
                ListToolsResult page = client.listTools(cursor);
                toolConverter
                        .apply(client, page.tools())
                        .forEach(
                                tool -> toolsByName.put(tool.getToolDefinition().name(), tool));
                characters += page.tools().toString().length();
                if (Math.max(pages, toolsByName.size()) > MAX_TOOLS || characters > MAX_CHARACTERS) {
                    throw new IllegalStateException(
                            "The tool list is too large (expected: at most " + MAX_TOOLS + " tools and 1 MB).");
                }
                cursor = page.nextCursor();
            }
            return List.copyOf(toolsByName.values());
        }
    }
}
