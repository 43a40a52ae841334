package io.rollcall.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import io.rollcall.testing.process.RegistryServer;
import io.rollcall.testing.process.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A real ZooKeeper server process on free loopback ports. The server classes come from the client jar. As a static
 * extension, it is cleared after each test and stopped after the last test. This class is not thread-safe.
 */
final class ZookeeperServer implements RegistryServer, BeforeAllCallback, AfterEachCallback, AfterAllCallback {
    private static final String SETTINGS = """
            tickTime=500
            minSessionTimeout=1000
            maxSessionTimeout=60000
            initLimit=20
            syncLimit=6
            clientPortAddress=127.0.0.1
            admin.enableServer=false
            4lw.commands.whitelist=*
            """;

    private final ServerProcess process = new ServerProcess(Path.of(System.getProperty("java.home"), "bin", "java"))
            .with("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx256m")
            .with("-cp", System.getProperty("java.class.path"));
    private final int number;
    private final List<String> settings;
    private final int port = ServerProcess.freePort();
    private final int quorumPort = ServerProcess.freePort();
    private final int electionPort = ServerProcess.freePort();
    private int dataDirNumber;

    private ZookeeperServer(int number, List<String> jvmOptions, String... settings) {
        this.number = number;
        this.settings = List.of(settings);
        jvmOptions.forEach(process::with);
        process.with("org.apache.zookeeper.server.quorum.QuorumPeerMain", process.folder() + "/zoo.cfg");
    }

    /** Starts a single server with additional configuration lines. */
    static ZookeeperServer start(String... settings) {
        return start(List.of(), settings);
    }

    private static ZookeeperServer start(List<String> jvmOptions, String... settings) {
        ZookeeperServer server = new ZookeeperServer(1, jvmOptions, settings);
        server.configure(List.of());
        server.restart();
        return server;
    }

    /** Starts a single server that requires a SASL login with a password from the JAAS file {@code logins}. */
    static ZookeeperServer startWithSasl(Path logins) {
        return start(
                List.of("-Djava.security.auth.login.config=" + logins),
                "fips-mode=false",
                "authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider",
                "sessionRequireClientSASLAuth=true");
    }

    /** Starts an ensemble of three servers with additional configuration lines. */
    static List<ZookeeperServer> cluster(String... settings) {
        List<ZookeeperServer> servers = IntStream.rangeClosed(1, 3)
                .mapToObj(number -> new ZookeeperServer(number, List.of(), settings))
                .toList();
        servers.forEach(server -> server.configure(servers));
        servers.forEach(server -> server.process.launch());
        servers.forEach(ZookeeperServer::awaitReady);
        return servers;
    }

    private void configure(List<ZookeeperServer> servers) {
        Path data = process.folder().resolve("data" + ++dataDirNumber);
        String members = servers.stream()
                .map(other -> "server." + other.number + "=127.0.0.1:" + other.quorumPort + ":" + other.electionPort)
                .collect(Collectors.joining("\n"));
        try {
            Files.createDirectories(data);
            Files.writeString(data.resolve("myid"), Integer.toString(number));
            Files.writeString(
                    process.folder().resolve("zoo.cfg"),
                    SETTINGS + String.join("\n", settings) + "\ndataDir=" + data + "\nclientPort=" + port + "\n"
                            + members + "\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void awaitReady() {
        process.awaitReady(() -> status().contains("Mode: "));
    }

    private String status() throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            // A server that is still starting may never respond.
            socket.setSoTimeout(2_000);
            socket.getOutputStream().write("srvr".getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    /** Returns the number of requests received, including client pings and one request per call of this method. */
    long requestCount() throws IOException {
        return status().lines()
                .filter(line -> line.startsWith("Received: "))
                .mapToLong(line -> Long.parseLong(line.substring("Received: ".length())))
                .sum();
    }

    boolean isLeader() {
        try {
            return status().contains("Mode: leader");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void kill() {
        process.kill();
    }

    @Override
    public void restart() {
        process.launch();
        awaitReady();
    }

    /** Restarts the server without its data. */
    @Override
    public void restartEmpty() {
        process.kill();
        configure(List.of());
        restart();
    }

    /**
     * Returns the registry URL. Clients wait up to a second between reconnects, so a TTL of 3 seconds is too short on a
     * busy machine.
     */
    @Override
    public URI uri() {
        return uri("?ttl=5s");
    }

    @Override
    public boolean keepsData() {
        return true;
    }

    @Override
    public void addIllegalEntry(String service) {
        put("/services/" + service + "/broken", "{\"address\":7,");
    }

    String address() {
        return "127.0.0.1:" + port;
    }

    /** Returns {@code zookeeper://127.0.0.1:port} followed by {@code suffix}, which is a path, a query or both. */
    URI uri(String suffix) {
        return URI.create("zookeeper://" + address() + suffix);
    }

    /** An operation of a ZooKeeper client. */
    interface Task<T> {
        T run(ZooKeeper client) throws KeeperException, InterruptedException;
    }

    /** Runs {@code task} in a separate session. */
    <T> T call(Task<T> task) {
        try (ZooKeeper client = new ZooKeeper(address(), 10_000, event -> {})) {
            await().atMost(Duration.ofSeconds(60))
                    .pollInterval(Duration.ofMillis(10))
                    .until(() -> client.getState().isConnected());
            return task.run(client);
        } catch (IOException | KeeperException e) {
            throw new IllegalStateException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Writes a persistent node and its ancestors, as a third-party tool would. */
    void put(String path, String data) {
        call(client -> {
            for (int end = path.indexOf('/', 1); end > 0; end = path.indexOf('/', end + 1)) {
                create(client, path.substring(0, end), "");
            }
            create(client, path, data);
            return client.setData(path, data.getBytes(UTF_8), -1);
        });
    }

    /** Writes a persistent node in Curator's format for each host, in one transaction. The host is the node's name. */
    void putInstances(String service, List<String> hosts) {
        String path = "/services/" + service;
        put(path, "");
        call(client -> client.multi(hosts.stream()
                .map(host -> Op.create(
                        path + "/" + host,
                        ("{\"address\":\"" + host + "\",\"port\":80}").getBytes(UTF_8),
                        ZooDefs.Ids.OPEN_ACL_UNSAFE,
                        CreateMode.PERSISTENT))
                .toList()));
    }

    private static void create(ZooKeeper client, String path, String data)
            throws KeeperException, InterruptedException {
        try {
            client.create(path, data.getBytes(UTF_8), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        } catch (KeeperException.NodeExistsException e) {
            // The node already exists.
        }
    }

    String get(String path) {
        return call(client -> new String(client.getData(path, false, new Stat()), UTF_8));
    }

    /** Returns the names of the children of {@code path}, or an empty list if the path does not exist. */
    List<String> list(String path) {
        return call(client -> client.exists(path, false) == null ? List.of() : client.getChildren(path, false));
    }

    /** Deletes a node and its descendants. */
    void delete(String path) {
        call(client -> {
            delete(client, path);
            return path;
        });
    }

    private static void delete(ZooKeeper client, String path) throws KeeperException, InterruptedException {
        try {
            client.delete(path, -1);
        } catch (KeeperException.NotEmptyException e) {
            for (String child : client.getChildren(path, false)) {
                delete(client, path + "/" + child);
            }
            delete(client, path);
        } catch (KeeperException.NoNodeException e) {
            // The node's session has ended in the meantime.
        }
    }

    /** Starts the server again if a failed test class is retried. */
    @Override
    public void beforeAll(ExtensionContext context) {
        if (!process.isRunning()) {
            restartEmpty();
        }
    }

    @Override
    public void afterEach(ExtensionContext context) {
        call(client -> {
            for (String name : client.getChildren("/", false)) {
                if (!name.equals("zookeeper")) {
                    delete(client, "/" + name);
                }
            }
            return client;
        });
    }

    @Override
    public void afterAll(ExtensionContext context) {
        close();
    }

    @Override
    public void close() {
        process.close();
    }
}
