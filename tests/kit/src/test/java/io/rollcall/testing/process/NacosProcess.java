package io.rollcall.testing.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;

/**
 * Runs a real Nacos server in its own network namespace, with tunnels from free loopback ports. Startup takes 30
 * seconds on a busy machine, so tests share one server and each uses its own Nacos namespace. Not thread-safe.
 */
public final class NacosProcess implements RegistryServer {
    /** The Nacos client adds this offset to the HTTP port to get the gRPC port. */
    private static final int GRPC_OFFSET = 1_000;

    private static final OkHttpClient HTTP = new OkHttpClient();
    private static final AtomicInteger NAMESPACES = new AtomicInteger();

    private final Version version;
    private final boolean hasUsers;
    private final int port = freePorts();
    private final ServerProcess process = new ServerProcess(Path.of("/usr/bin/env"));
    private final List<Tunnel> tunnels = new ArrayList<>();

    /** The Nacos versions that can be installed. */
    public enum Version {
        V2_3("2.3", "Nacos23", "/v1/ns/operator/metrics", "/v1/ns/instance"),
        V3_1("3.1", "Nacos31", "/v3/admin/core/state/readiness", "/v3/admin/ns/instance");

        private final String folder;
        private final String mainClass;
        private final String readinessPath;
        private final String editPath;

        /** @param editPath the API path at which operators edit an instance */
        Version(String folder, String mainClass, String readinessPath, String editPath) {
            this.folder = folder;
            this.mainClass = mainClass;
            this.readinessPath = readinessPath;
            this.editPath = editPath;
        }
    }

    private NacosProcess(Version version, boolean hasUsers, String... options) {
        this(
                version,
                hasUsers,
                List.of("unshare", "root".equals(System.getProperty("user.name")) ? "-n" : "-rn"),
                Stream.concat(
                                Stream.of("-Dnacos.standalone=true", "-Dnacos.inetutils.ip-address=127.0.0.1"),
                                Stream.of(options))
                        .toList());
    }

    /**
     * Prepares a server without starting it.
     *
     * @param isolation the command that runs the server in a network namespace
     * @param options the JVM options that make the server standalone or a member of a cluster
     */
    NacosProcess(Version version, boolean hasUsers, List<String> isolation, List<String> options) {
        this.version = version;
        this.hasUsers = hasUsers;
        Path home = Prerequisite.program(
                version.folder, "ROLLCALL_NACOS_DIR", "nacos", "registries/nacos/install-nacos.sh " + version.folder);
        Path folder = process.folder();
        configure(folder);
        String kitClasses = NacosProcess.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .getPath();
        String classPath = String.join(":", kitClasses, home + "/first/*", home + "/classes", home + "/lib/*");
        // Change the directory, because the embedded database writes its log to the working directory.
        String script = "ip link set lo up && cd \"$1\" && shift && exec \"$@\"";
        process.with(isolation.toArray(String[]::new))
                .with("sh", "-c", script, "sh", folder.toString())
                .with(Path.of(System.getProperty("java.home"), "bin", "java").toString())
                .with("-Xmx512m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC")
                .with(options.toArray(String[]::new))
                .with("-Dnacos.home=" + folder, "-Duser.home=" + folder)
                .with("-Dnacos.deployment.type=server")
                .with("-Dspring.config.additional-location=file:" + folder + "/conf/")
                .with("-cp", classPath, IsolatedServer.class.getName(), folder.toString(), version.mainClass);
    }

    private void configure(Path folder) {
        String settings = String.join(
                "\n",
                "server.address=127.0.0.1",
                "server.port=8848",
                "nacos.server.main.port=8848",
                "server.servlet.contextPath=/nacos",
                "nacos.server.contextPath=/nacos",
                // The embedded database starts slowly on a busy machine, and a timeout would stop the server.
                "db.pool.config.connectionTimeout=60000",
                "nacos.core.auth.system.type=nacos",
                "nacos.core.auth.enabled=" + hasUsers,
                "nacos.core.auth.admin.enabled=" + hasUsers,
                "nacos.core.auth.console.enabled=false",
                "nacos.core.auth.server.identity.key=test",
                "nacos.core.auth.server.identity.value=test",
                "nacos.core.auth.plugin.nacos.token.secret.key=VGhpc0lzT25seUFUZXN0QW5kTm9SZWFsU2VjcmV0QXRBbGwh");
        try {
            Files.createDirectory(folder.resolve("conf"));
            Files.writeString(folder.resolve("conf/application.properties"), settings);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a free HTTP port whose matching gRPC port is also free. */
    public static int freePorts() {
        while (true) {
            int port = ServerProcess.freePort();
            int grpcPort = port + GRPC_OFFSET;
            if (grpcPort < ServerProcess.FIRST_EPHEMERAL_PORT && PortReservations.tryReserve(grpcPort)) {
                return port;
            }
        }
    }

    private static ServerSocketChannel listen(int port) throws IOException {
        return ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    }

    /** Starts a server without users, with additional JVM options. */
    public static NacosProcess start(Version version, String... options) {
        NacosProcess server = new NacosProcess(version, false, options);
        server.launch();
        return server;
    }

    /** Starts a server with the user {@code nacos}, the given password and additional JVM options. */
    public static NacosProcess withUsers(Version version, String password, String... options) {
        NacosProcess server = new NacosProcess(version, true, options);
        server.launch();
        server.post("/v3/auth/user/admin?password=" + password);
        return server;
    }

    private void launch() {
        startProcess();
        awaitReady();
    }

    void startProcess() {
        process.launch();
        openTunnels();
    }

    void awaitReady() {
        process.awaitReady(() -> get(version.readinessPath).isSuccessful());
    }

    /**
     * Waits until this cluster node has loaded the instances of its peers. Nacos 2.3 accepts registrations earlier, and
     * can then overwrite them with a peer's older copy.
     */
    void awaitFirstSnapshot() {
        Path log = process.folder().resolve("nacos/logs/protocol-distro.log");
        process.awaitReady(() -> Files.readString(log).contains("load snapshot data success"));
    }

    private void openTunnels() {
        int hostPort = port;
        try {
            for (int namespacePort : IsolatedServer.PORTS) {
                tunnels.add(Tunnel.open(listen(hostPort), IsolatedServer.address(process.folder(), namespacePort)));
                hostPort += GRPC_OFFSET;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void kill() {
        process.kill();
        tunnels.forEach(Tunnel::close);
        tunnels.clear();
    }

    @Override
    public void restart() {
        launch();
    }

    @Override
    public void restartEmpty() {
        kill();
        launch();
    }

    /** Nacos keeps only one instance per host and port. */
    @Override
    public boolean holdsSeveralEntriesPerAddress() {
        return false;
    }

    @Override
    public boolean keepsData() {
        return false;
    }

    /** Nacos accepts port 0, but Rollcall does not. */
    @Override
    public void addIllegalEntry(String service) {
        String path = version == Version.V2_3 ? "/v1/ns/instance" : "/v3/client/ns/instance";
        post(path + "?ip=10.0.0.9&port=0&serviceName=" + service);
    }

    @Override
    public URI uri() {
        return uri("ttl=3s&poll=1s");
    }

    /** Returns the port of the HTTP API. */
    public int port() {
        return port;
    }

    /** Returns the name of an unused Nacos namespace. */
    public static String newNamespace() {
        return "test-" + NAMESPACES.incrementAndGet();
    }

    public URI uri(String query) {
        return URI.create("nacos://127.0.0.1:" + port + "?" + query);
    }

    private Response get(String path) throws IOException {
        try (Response response = HTTP.newCall(request(path).build()).execute()) {
            return response;
        }
    }

    private Request.Builder request(String path) {
        // The header is the configured server identity, with which the admin API needs no login.
        return new Request.Builder()
                .url("http://127.0.0.1:" + port + "/nacos" + path)
                .header("test", "test");
    }

    /** Sends a POST request as a third-party tool would. {@code path} includes the parameters. */
    public void post(String path) {
        send("POST", path);
    }

    /** Sends a DELETE request as a third-party tool would. {@code path} includes the parameters. */
    public void delete(String path) {
        send("DELETE", path);
    }

    /** Edits an instance as the console does. */
    public void edit(String query) {
        send("PUT", version.editPath + "?" + query);
    }

    /** Sets the protection threshold of an existing service, from 0 to 1. */
    public void setProtectionThreshold(String query, double threshold) {
        send(
                "PUT",
                version.editPath.replace("instance", "service") + "?ephemeral=true&protectThreshold=" + threshold + "&"
                        + query);
    }

    /** Returns the raw response to a request for a list of instances. */
    public String list(String query) {
        return send("GET", "/v1/ns/instance/list?" + query);
    }

    private String send(String method, String path) {
        RequestBody body = method.equals("GET") ? null : RequestBody.EMPTY;
        try (Response response =
                HTTP.newCall(request(path).method(method, body).build()).execute()) {
            String responseBody = response.body().string();
            if (!response.isSuccessful()) {
                throw new IllegalStateException(response.code() + " " + responseBody);
            }
            return responseBody;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        tunnels.forEach(Tunnel::close);
        process.close();
    }
}
