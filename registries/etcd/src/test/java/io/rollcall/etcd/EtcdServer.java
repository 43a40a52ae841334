package io.rollcall.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rollcall.testing.process.Prerequisite;
import io.rollcall.testing.process.RegistryServer;
import io.rollcall.testing.process.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import okhttp3.tls.HeldCertificate;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A real etcd on free loopback ports. As a {@link #shared()} static extension, it is cleared after each test and
 * stopped after the last test. This class is not thread-safe.
 */
final class EtcdServer implements RegistryServer, BeforeAllCallback, AfterEachCallback, AfterAllCallback {
    private static final OkHttpClient HTTP = new OkHttpClient();
    private static final JsonMapper JSON = new JsonMapper();
    private static final String INSTALL_SCRIPT = "registries/etcd/install-etcd.sh";

    private final ServerProcess process;
    private final String name;
    private final int port = ServerProcess.freePort();
    private final int peerPort = ServerProcess.freePort();
    private int dataDirNumber;

    private EtcdServer(String name) {
        this(name, () -> Prerequisite.program("etcd", "ROLLCALL_ETCD_DIR", "etcd-3.4", INSTALL_SCRIPT));
        process.with("--heartbeat-interval", "50", "--election-timeout", "500");
    }

    private EtcdServer(String name, Supplier<Path> program) {
        this.name = name;
        this.process = new ServerProcess(program);
    }

    /** Starts a single server. */
    static EtcdServer start() {
        EtcdServer server = shared();
        server.launch();
        return server;
    }

    /** Returns a server that starts before the first test of a class. */
    static EtcdServer shared() {
        EtcdServer server = new EtcdServer("solo");
        server.configure(List.of(server));
        return server;
    }

    /** Starts one server that issues JWTs instead of simple tokens. */
    static EtcdServer withJwt() {
        EtcdServer server = shared();
        String key = server.writeFile("key", UUID.randomUUID().toString());
        server.process.with("--auth-token", "jwt,priv-key=" + key + ",sign-method=HS256", "--bcrypt-cost", "4");
        server.launch();
        return server;
    }

    /** Starts a server that requires TLS and a client certificate from {@code authority}. */
    static EtcdServer secure(HeldCertificate certificate, HeldCertificate authority) {
        EtcdServer server = shared();
        String url = "https://127.0.0.1:" + server.port;
        server.process
                .with("--listen-client-urls", url, "--advertise-client-urls", url, "--client-cert-auth")
                .with("--cert-file", server.writeFile("cert.pem", certificate.certificatePem()))
                .with("--key-file", server.writeFile("key.pem", certificate.privateKeyPkcs8Pem()))
                .with("--trusted-ca-file", server.writeFile("ca.pem", authority.certificatePem()));
        server.restart();
        return server;
    }

    private String writeFile(String name, String content) {
        try {
            return Files.writeString(process.folder().resolve(name), content).toString();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts a cluster of three members. */
    static List<EtcdServer> cluster() {
        return startCluster(EtcdServer::new);
    }

    /** Starts three members of the newest etcd that Debian has released, with the default settings. */
    static List<EtcdServer> startNewestCluster() {
        Path program = Prerequisite.program("etcd", "ROLLCALL_ETCD_DIR", "etcd-3.5", INSTALL_SCRIPT + " trixie");
        return startCluster(name -> new EtcdServer(name, () -> program));
    }

    private static List<EtcdServer> startCluster(Function<String, EtcdServer> factory) {
        List<EtcdServer> members =
                IntStream.range(0, 3).mapToObj(i -> factory.apply("n" + i)).toList();
        members.forEach(member -> member.configure(members));
        members.forEach(member -> member.process.launch());
        members.forEach(EtcdServer::awaitReady);
        return members;
    }

    private void configure(List<EtcdServer> members) {
        String initialCluster = String.join(
                ",", members.stream().map(m -> m.name + "=" + m.peerUrl()).toList());
        process.with("--name", name, "--data-dir", process.folder() + "/data")
                .with("--listen-client-urls", url(), "--advertise-client-urls", url())
                .with("--listen-peer-urls", peerUrl(), "--initial-advertise-peer-urls", peerUrl())
                .with("--initial-cluster", initialCluster, "--logger", "zap", "--log-level", "warn");
    }

    private String url() {
        return "http://127.0.0.1:" + port;
    }

    private String peerUrl() {
        return "http://127.0.0.1:" + peerPort;
    }

    private void launch() {
        process.launch();
        awaitReady();
    }

    private void awaitReady() {
        process.awaitReady(() -> call("kv/range", "{\"key\":\"AA==\"}").has("header"));
    }

    @Override
    public void kill() {
        process.kill();
    }

    /** Restarts the server and waits only for the port, because requests may need authentication. */
    @Override
    public void restart() {
        process.launch();
        process.awaitReady(() -> {
            new Socket(InetAddress.getLoopbackAddress(), port).close();
            return true;
        });
    }

    /** Restarts the server without its data. */
    @Override
    public void restartEmpty() {
        process.kill();
        process.with("--data-dir", process.folder() + "/data" + ++dataDirNumber);
        launch();
    }

    @Override
    public URI uri() {
        return uri("ttl=3s");
    }

    @Override
    public boolean keepsData() {
        return true;
    }

    @Override
    public void addIllegalEntry(String service) {
        put("/rollcall/services/" + service + "/broken", "{\"Addr\":7,");
    }

    /** Returns {@code etcd://127.0.0.1:port} with the optional {@code query}. */
    URI uri(String query) {
        return URI.create("etcd://127.0.0.1:" + port + (query.isEmpty() ? "" : "?" + query));
    }

    /** Returns {@code etcds://127.0.0.1:port}. */
    URI secureUri() {
        return URI.create("etcds://127.0.0.1:" + port);
    }

    int port() {
        return port;
    }

    boolean isLeader() {
        JsonNode status = call("maintenance/status", "{}");
        return status.path("leader").equals(status.path("header").path("member_id"));
    }

    /** Writes an entry as a third-party tool would. */
    void put(String key, String value) {
        call("kv/put", "{\"key\":\"" + base64(key) + "\",\"value\":\"" + base64(value) + "\"}");
    }

    String get(String key) {
        JsonNode entry = call("kv/range", "{\"key\":\"" + base64(key) + "\"}")
                .path("kvs")
                .path(0);
        return new String(Keys.decodeBase64(entry.path("value").asString("")), UTF_8);
    }

    /** Returns the number of keys that start with {@code prefix}, which must end with a slash. */
    long count(String prefix) {
        String end = prefix.substring(0, prefix.length() - 1) + "0";
        return call(
                        "kv/range",
                        "{\"key\":\"" + base64(prefix) + "\",\"range_end\":\"" + base64(end)
                                + "\",\"count_only\":true}")
                .path("count")
                .asLong(0);
    }

    /** Returns the number of logins since the server started. */
    long logins() {
        Request request = new Request.Builder().url(url() + "/metrics").build();
        try (Response response = HTTP.newCall(request).execute()) {
            return response.body()
                    .string()
                    .lines()
                    .filter(line -> line.startsWith("grpc_server_handled_total{grpc_code=\"OK\"")
                            && line.contains("\"Authenticate\""))
                    .mapToLong(line -> Long.parseLong(line.substring(line.lastIndexOf(' ') + 1)))
                    .sum();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static String base64(String text) {
        return Keys.encodeBase64(text.getBytes(UTF_8));
    }

    JsonNode call(String path, String body) {
        Request request = new Request.Builder()
                .url(url() + "/v3/" + path)
                .post(RequestBody.create(body, null))
                .build();
        try (Response response = HTTP.newCall(request).execute()) {
            String json = response.body().string();
            if (!response.isSuccessful()) {
                throw new IllegalStateException(response.code() + " " + json);
            }
            return JSON.readTree(json);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        launch();
    }

    @Override
    public void afterEach(ExtensionContext context) {
        call("kv/deleterange", "{\"key\":\"AA==\",\"range_end\":\"AA==\"}");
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
