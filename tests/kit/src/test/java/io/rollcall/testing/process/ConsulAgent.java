package io.rollcall.testing.process;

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
 * A real Consul agent on free ports of the loopback address, with a temporary folder of its own. It can be killed and
 * started again on the same ports. Not threadsafe.
 */
public final class ConsulAgent implements RegistryServer {
    /** The token of the agent with ACLs that may do everything. */
    private static final String MASTER_TOKEN = "5d40d6e6-5c4b-4d6e-9c3c-0d7c6a7f9b11";

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final OkHttpClient HTTP = new OkHttpClient();
    private static final JsonMapper JSON = new JsonMapper();

    private final ServerProcess process = new ServerProcess(() -> Prerequisite.program(
            "consul", "ROLLCALL_CONSUL_DIR", "consul-1.8.7", "registries/consul/install-consul.sh"));
    private final int port = ServerProcess.freePort();
    private final int securePort = ServerProcess.freePort();
    private final int serverPort = ServerProcess.freePort();
    private final int serfPort = ServerProcess.freePort();
    private final boolean elects;
    private int life;

    private ConsulAgent(boolean elects, String... options) {
        this.elects = elects;
        process.with("agent", "-bind=127.0.0.1", "-client=127.0.0.1")
                .with("-http-port=" + port, "-server-port=" + serverPort, "-serf-lan-port=" + serfPort)
                .with("-serf-wan-port=-1", "-dns-port=-1", "-grpc-port=-1", "-log-level=warn")
                .with("-node=node-" + port, "-disable-host-node-id")
                .with(options);
    }

    /** Keeps everything in memory: it is empty whenever it starts. */
    public static ConsulAgent inMemory() {
        return new ConsulAgent(true, "-dev").start();
    }

    /** Starts a client agent that has joined {@code server}. */
    public static ConsulAgent clientOf(ConsulAgent server) {
        ConsulAgent agent = new ConsulAgent(true, "-retry-join=127.0.0.1:" + server.serfPort, "-retry-interval=200ms");
        agent.process.with("-data-dir=" + agent.process.folder());
        return agent.start();
    }

    /** Starts an agent that also serves DNS. */
    public static ConsulAgent withDns(int dnsPort, boolean enableTruncate) {
        String config = "-hcl=dns_config { enable_truncate = " + enableTruncate + " }";
        return new ConsulAgent(true, "-dev", "-dns-port=" + dnsPort, config).start();
    }

    /** Keeps its data in a folder, through every kill. */
    public static ConsulAgent withData() {
        ConsulAgent agent = new ConsulAgent(true, "-server", "-bootstrap-expect=1");
        agent.process.with("-data-dir=" + agent.process.folder() + "/data");
        agent.process.with("-hcl=performance { raft_multiplier = 1 }");
        return agent.start();
    }

    /** Lets nobody do anything without a token. */
    public static ConsulAgent withAcl() {
        return new ConsulAgent(
                        true,
                        "-dev",
                        "-hcl=acl { enabled = true default_policy = \"deny\" tokens { master = \"" + MASTER_TOKEN
                                + "\" agent = \"" + MASTER_TOKEN + "\" } }")
                .start();
    }

    /**
     * Speaks TLS as well, shows a certificate, and wants to see one.
     *
     * @param authority of its clients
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

    /** Three servers that found each other, each with a folder for its data. */
    public static List<ConsulAgent> cluster() {
        List<ConsulAgent> servers = Stream.generate(
                        () -> new ConsulAgent(true, "-server", "-bootstrap-expect=3", "-retry-interval=200ms"))
                .limit(3)
                .toList();
        for (ConsulAgent server : servers) {
            server.process.with("-data-dir=" + server.process.folder());
            server.process.with("-hcl=performance { raft_multiplier = 1 }");
            servers.forEach(other -> server.process.with("-retry-join=127.0.0.1:" + other.serfPort));
            server.launch();
        }
        servers.forEach(ConsulAgent::awaitReady);
        return servers;
    }

    /** One of three servers, which waits for the others for ever. */
    public static ConsulAgent withoutLeader() {
        ConsulAgent agent = new ConsulAgent(false, "-server", "-bootstrap-expect=3");
        agent.process.with("-data-dir=" + agent.process.folder());
        return agent.start();
    }

    /** Starts it, and waits until it answers and, unless it never will, has a leader. */
    public ConsulAgent start() {
        launch();
        return awaitReady();
    }

    /** Starts it. */
    public void launch() {
        process.launch();
    }

    private ConsulAgent awaitReady() {
        process.awaitReady(() -> elects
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

    /** As if its disk had been replaced. */
    @Override
    public void restartEmpty() {
        process.with("-data-dir=" + process.folder() + "/data" + ++life);
        restart();
    }

    /** As {@link #withData()} starts it. */
    @Override
    public boolean keepsData() {
        return true;
    }

    /** Consul takes any text for an address. */
    @Override
    public void addIllegalEntry(String service) {
        registerForeign("{\"Name\":\"" + service + "\",\"ID\":\"broken\",\"Address\":\"no host!\",\"Port\":80}");
    }

    @Override
    public URI uri() {
        return uri("ttl=3s");
    }

    /** {@code consul://127.0.0.1:port}, with {@code query} if it is not empty. */
    public URI uri(String query) {
        return URI.create("consul://127.0.0.1:" + port + (query.isEmpty() ? "" : "?" + query));
    }

    /** The same over TLS. */
    public URI secureUri(String query) {
        return URI.create("consuls://127.0.0.1:" + securePort + (query.isEmpty() ? "" : "?" + query));
    }

    /** Whether it leads, as {@code other} says. */
    public boolean isLeader(ConsulAgent other) {
        return other.get("/v1/status/leader").asString("").equals("127.0.0.1:" + serverPort);
    }

    public int port() {
        return port;
    }

    public String node() {
        return "node-" + port;
    }

    /** The JSON at this path of its API. */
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

    /** Registers a service as some other tool would. */
    public void registerForeign(String json) {
        put("/v1/agent/service/register", json);
    }

    /** Removes every service from the agent, and waits until the catalog knows. */
    public void clear() {
        get("/v1/agent/services").propertyNames().forEach(id -> put("/v1/agent/service/deregister/" + id, ""));
        await().atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> get("/v1/catalog/services").size() == 1);
    }

    /** Closes {@code what}, as far as it was made: a test class whose agent could not start has none. */
    public static void closeAll(@Nullable AutoCloseable... what) throws Exception {
        for (AutoCloseable one : what) {
            if (one != null) {
                one.close();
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
