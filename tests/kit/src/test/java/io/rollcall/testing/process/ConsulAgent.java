package io.rollcall.testing.process;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Runs a real Consul agent on free loopback ports, with its own temporary folder. The agent can be killed and restarted
 * on the same ports. Not thread-safe.
 */
public final class ConsulAgent implements RegistryServer {
    /** The token that has all permissions when ACLs are enabled. */
    private static final String MASTER_TOKEN = "5d40d6e6-5c4b-4d6e-9c3c-0d7c6a7f9b11";

    /** The option that makes an agent reject all requests without an ACL token. */
    public static final String ACL_OPTION = "-hcl=acl { enabled = true default_policy = \"deny\" tokens { master = \""
            + MASTER_TOKEN + "\" agent = \"" + MASTER_TOKEN + "\" } }";

    private static final OkHttpClient HTTP = new OkHttpClient();
    private static final JsonMapper JSON = new JsonMapper();

    private final ServerProcess process = new ServerProcess(() -> Prerequisite.program(
            "consul", "ROLLCALL_CONSUL_DIR", "consul-1.8.7", "registries/consul/install-consul.sh"));
    private final int port = ServerProcess.freePort();
    private final int securePort = ServerProcess.freePort();
    private final int serverPort = ServerProcess.freePort();
    private final int serfPort = ServerProcess.freePort();
    private final boolean expectsLeader;
    private int dataFolderNumber;

    private ConsulAgent(boolean expectsLeader, String... options) {
        this.expectsLeader = expectsLeader;
        process.with("agent", "-bind=127.0.0.1", "-client=127.0.0.1")
                .with("-http-port=" + port, "-server-port=" + serverPort, "-serf-lan-port=" + serfPort)
                .with("-serf-wan-port=-1", "-dns-port=-1", "-grpc-port=-1", "-log-level=warn")
                .with("-node=node-" + port, "-disable-host-node-id")
                .with(options);
    }

    /** Starts an agent that keeps its data in memory, so it is empty after each restart. */
    public static ConsulAgent inMemory() {
        return new ConsulAgent(true, "-dev").start();
    }

    /** Starts a client agent that has joined {@code server}. */
    public static ConsulAgent clientOf(ConsulAgent server, String... options) {
        ConsulAgent agent = new ConsulAgent(true, "-retry-join=127.0.0.1:" + server.serfPort, "-retry-interval=200ms");
        agent.process.with("-data-dir=" + agent.process.folder()).with(options);
        return agent.start();
    }

    /** Starts a client agent that knows no server until it {@linkplain #join joins} one. */
    public static ConsulAgent unjoinedClient() {
        ConsulAgent agent = new ConsulAgent(false);
        agent.process.with("-data-dir=" + agent.process.folder());
        return agent.start();
    }

    /** Joins the cluster of {@code server}. */
    public void join(ConsulAgent server) {
        put("/v1/agent/join/127.0.0.1:" + server.serfPort, "");
    }

    /** Starts an agent that also serves DNS. */
    public static ConsulAgent withDns(int dnsPort, boolean enableTruncate) {
        String config = "-hcl=dns_config { enable_truncate = " + enableTruncate + " }";
        return new ConsulAgent(true, "-dev", "-dns-port=" + dnsPort, config).start();
    }

    /** Starts an agent that stores its data on disk, so the data survives a kill. */
    public static ConsulAgent withData() {
        ConsulAgent agent = new ConsulAgent(true, "-server", "-bootstrap-expect=1");
        agent.process.with("-data-dir=" + agent.process.folder() + "/data");
        agent.process.with("-hcl=performance { raft_multiplier = 1 }");
        return agent.start();
    }

    /** Starts an agent that rejects all requests without an ACL token. */
    public static ConsulAgent withAcl() {
        return new ConsulAgent(true, "-dev", ACL_OPTION).start();
    }

    /**
     * Starts an agent that also serves TLS and requires client certificates.
     *
     * @param authority the certificate authority of the client certificates
     */
    public static ConsulAgent withTls(Path certificate, Path key, Path authority) {
        return new ConsulAgent(true, "-dev")
                .with("cert_file", certificate)
                .with("key_file", key)
                .with("ca_file", authority)
                .withSecurePort()
                .start();
    }

    private ConsulAgent with(String setting, Path file) {
        process.with("-hcl=" + setting + " = \"" + file + "\"");
        return this;
    }

    private ConsulAgent withSecurePort() {
        process.with("-hcl=verify_incoming_https = true", "-hcl=ports { https = " + securePort + " }");
        return this;
    }

    /** Starts a cluster of three servers, which elect a new leader quickly. */
    public static List<ConsulAgent> cluster() {
        return startCluster("-hcl=performance { raft_multiplier = 1 }");
    }

    /** Starts a cluster of three servers, with Consul's default settings except for {@code options}. */
    public static List<ConsulAgent> startCluster(String... options) {
        List<ConsulAgent> servers = Stream.generate(
                        () -> new ConsulAgent(true, "-server", "-bootstrap-expect=3", "-retry-interval=200ms"))
                .limit(3)
                .toList();
        for (ConsulAgent server : servers) {
            server.process.with("-data-dir=" + server.process.folder());
            server.process.with(options);
            servers.forEach(other -> server.process.with("-retry-join=127.0.0.1:" + other.serfPort));
            server.launch();
        }
        servers.forEach(ConsulAgent::awaitReady);
        return servers;
    }

    /** Starts only one of three expected servers, so no leader is ever elected. */
    public static ConsulAgent withoutLeader() {
        ConsulAgent agent = new ConsulAgent(false, "-server", "-bootstrap-expect=3");
        agent.process.with("-data-dir=" + agent.process.folder());
        return agent.start();
    }

    /** Starts the agent and waits until it responds. If a leader is expected, also waits for the leader. */
    public ConsulAgent start() {
        launch();
        return awaitReady();
    }

    /** Starts the agent without waiting. */
    public void launch() {
        process.launch();
    }

    /** Waits until the agent responds. If a leader is expected, also waits for the leader. */
    public ConsulAgent awaitReady() {
        process.awaitReady(() -> expectsLeader
                ? get("/v1/status/leader").asString("").contains(":")
                : !get("/v1/agent/self").isEmpty());
        return this;
    }

    @Override
    public void kill() {
        process.kill();
    }

    @Override
    public void restart() {
        kill();
        start();
    }

    /** Restarts the agent with a new, empty data folder. */
    @Override
    public void restartEmpty() {
        kill();
        launchEmpty();
        awaitReady();
    }

    /** Starts the agent with a new, empty data folder, without waiting. */
    public void launchEmpty() {
        process.with("-data-dir=" + process.folder() + "/data" + ++dataFolderNumber);
        launch();
    }

    /** Assumes that the agent was started by {@link #withData()}. */
    @Override
    public boolean keepsData() {
        return true;
    }

    /** Consul accepts any string as an address. */
    @Override
    public void addIllegalEntry(String service) {
        registerForeign("{\"Name\":\"" + service + "\",\"ID\":\"broken\",\"Address\":\"no host!\",\"Port\":80}");
    }

    @Override
    public URI uri() {
        return uri("ttl=3s");
    }

    /** Returns {@code consul://127.0.0.1:port}, followed by {@code query} if that is not empty. */
    public URI uri(String query) {
        return URI.create("consul://127.0.0.1:" + port + (query.isEmpty() ? "" : "?" + query));
    }

    /** Returns the agent's {@code consuls://} URL, which uses TLS. */
    public URI secureUri(String query) {
        return URI.create("consuls://127.0.0.1:" + securePort + (query.isEmpty() ? "" : "?" + query));
    }

    /** Returns whether {@code other} reports this agent as the leader. */
    public boolean isLeader(ConsulAgent other) {
        return other.get("/v1/status/leader").asString("").equals("127.0.0.1:" + serverPort);
    }

    public int port() {
        return port;
    }

    public String node() {
        return "node-" + port;
    }

    /** Returns the JSON response to a GET request to the agent's API. */
    public JsonNode get(String path) {
        return call(new Request.Builder().url("http://127.0.0.1:" + port + path));
    }

    public JsonNode put(String path, String body) {
        return call(new Request.Builder().url("http://127.0.0.1:" + port + path).put(RequestBody.create(body, null)));
    }

    public void delete(String path) {
        call(new Request.Builder().url("http://127.0.0.1:" + port + path).delete());
    }

    private static JsonNode call(Request.Builder request) {
        try (Response response = HTTP.newCall(
                        request.header("X-Consul-Token", MASTER_TOKEN).build())
                .execute()) {
            String body = response.body().string();
            if (!response.isSuccessful()) {
                throw new IllegalStateException(response.code() + " " + body);
            }
            return JSON.readTree(body.isBlank() ? "null" : body);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Registers a service directly, as a third-party tool would. */
    public void registerForeign(String json) {
        put("/v1/agent/service/register", json);
    }

    /** Removes every service from the agent, and waits until the catalog is updated. */
    public void clear() {
        get("/v1/agent/services").propertyNames().forEach(id -> put("/v1/agent/service/deregister/" + id, ""));
        await().atMost(AWAIT_TIMEOUT)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> get("/v1/catalog/services").size() == 1);
    }

    /** Closes each argument that is not null. A test's fields stay null if its agent failed to start. */
    public static void closeAll(@Nullable AutoCloseable... resources) throws Exception {
        for (AutoCloseable resource : resources) {
            if (resource != null) {
                resource.close();
            }
        }
    }

    @Override
    public void close() {
        process.close();
    }

    @Override
    public String toString() {
        return Objects.toString(uri(""));
    }
}
