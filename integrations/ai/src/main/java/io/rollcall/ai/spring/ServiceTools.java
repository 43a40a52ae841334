package io.rollcall.ai.spring;

import io.modelcontextprotocol.client.McpSyncClient;
import io.modelcontextprotocol.spec.McpSchema.InitializeResult;
import io.modelcontextprotocol.spec.McpSchema.ListToolsResult;
import io.modelcontextprotocol.spec.McpSchema.Tool;
import io.rollcall.model.ServiceInstance;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.ai.mcp.SyncMcpToolCallbackProvider;
import org.springframework.ai.tool.ToolCallback;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;

/**
 * The tools of all servers, as they listed them last. Each server is asked on its own: one that is away, silent or
 * answers nonsense holds up nobody.
 *
 * <p><em>Concurrency:</em> threadsafe. There is a thread for each server, and only one at a time asks it.
 */
class ServiceTools extends SyncMcpToolCallbackProvider implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceTools.class);

    /** Within the second for which a stopping server drains: its session must end before. */
    private static final long PAUSE_MILLIS = 500;
    /** How long questions at the start wait for the first lists: less once one server has answered. */
    private static final long PATIENCE_SECONDS = 10;

    private static final int MOST_TOOLS = 500;
    private static final int MOST_CHARACTERS = 1_000_000;

    private final Function<McpSyncClient, List<ServiceInstance>> instances;
    private final BiFunction<McpSyncClient, List<Tool>, Stream<ToolCallback>> models;
    private final List<Server> servers;
    private final ScheduledExecutorService threads;
    private final CompletableFuture<Void> first;

    /**
     * @param instances those of a client's service, or none
     * @param models makes the tools of models of those that a server lists
     */
    @SuppressWarnings("deprecation") // Its builder makes no subclass.
    ServiceTools(
            List<McpSyncClient> clients,
            Function<McpSyncClient, List<ServiceInstance>> instances,
            BiFunction<McpSyncClient, List<Tool>, Stream<ToolCallback>> models) {
        super(List.of());
        this.instances = instances;
        this.models = models;
        servers = clients.stream().map(Server::new).toList();
        CustomizableThreadFactory daemons = new CustomizableThreadFactory("rollcall-tools-");
        daemons.setDaemon(true);
        threads = Executors.newScheduledThreadPool(clients.size(), daemons);
        first = CompletableFuture.allOf(
                        servers.stream().map(server -> server.asked).toArray(CompletableFuture[]::new))
                .completeOnTimeout(null, PATIENCE_SECONDS, TimeUnit.SECONDS);
        servers.forEach(server -> threads.scheduleWithFixedDelay(server, 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS));
    }

    @Override
    public ToolCallback[] getToolCallbacks() {
        first.join();
        return servers.stream().flatMap(server -> server.tools.stream()).toArray(ToolCallback[]::new);
    }

    /** Also called when a server says that it has other tools. */
    @Override
    public void invalidateCache() {
        servers.forEach(server -> server.seen = null);
    }

    /** Ends the sessions, too, while the HTTP client is still there. */
    @Override
    public void close() {
        threads.shutdownNow();
        servers.parallelStream().forEach(server -> server.client.closeGracefully());
    }

    /** Asks a server, unless it has answered in the same session, and its instances are still the same. */
    private final class Server implements Runnable {
        final McpSyncClient client;
        final CompletableFuture<Void> asked = new CompletableFuture<>();
        volatile List<ToolCallback> tools = List.of();
        /** The instances when it was asked, or null if it must be asked again. */
        volatile @Nullable List<ServiceInstance> seen;

        private @Nullable InitializeResult session;
        private int failures;

        Server(McpSyncClient client) {
            this.client = client;
        }

        @Override
        public void run() {
            try {
                List<ServiceInstance> now = instances.apply(client);
                InitializeResult begun = client.getCurrentInitializationResult();
                if (!now.equals(seen) || begun != session) {
                    seen = now;
                    session = begun;
                    tools = listed();
                    failures = 0;
                    first.completeOnTimeout(null, 1, TimeUnit.SECONDS);
                }
            } catch (RuntimeException | Error e) { // Nonsense may also overflow the stack.
                seen = null;
                failed(e);
            }
            asked.complete(null);
        }

        private void failed(Throwable e) {
            if (++failures == 2) { // The first may be the end of a session.
                tools = List.of();
                String cause = NestedExceptionUtils.getMostSpecificCause(e).toString();
                LOG.warn(
                        "{} gets no tools until the server answers: {}",
                        client.getClientInfo().name(),
                        cause.lines().findFirst().orElse(""));
            }
        }

        private List<ToolCallback> listed() {
            Map<String, ToolCallback> listed = new LinkedHashMap<>(); // Two of one name would fail a question.
            int characters = 0;
            String next = null;
            for (int pages = 0; pages == 0 || (next != null && !next.isEmpty()); pages++) {
                ListToolsResult page = client.listTools(next);
                models.apply(client, page.tools())
                        .forEach(tool -> listed.put(tool.getToolDefinition().name(), tool));
                characters += page.tools().toString().length();
                if (Math.max(pages, listed.size()) > MOST_TOOLS || characters > MOST_CHARACTERS) {
                    throw new IllegalStateException("It lists more than " + MOST_TOOLS + " tools, or a megabyte.");
                }
                next = page.nextCursor();
            }
            return List.copyOf(listed.values());
        }
    }
}
