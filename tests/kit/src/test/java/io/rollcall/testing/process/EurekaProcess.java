package io.rollcall.testing.process;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Runs Spring Cloud's Eureka server as a process. The process is also a Spring Cloud Netflix application that can
 * register with another server. Use {@link #shared()} as a static JUnit extension, which empties the server after each
 * test. Not thread-safe.
 */
public final class EurekaProcess implements RegistryServer, BeforeAllCallback, AfterEachCallback {
    private static final OkHttpClient HTTP = new OkHttpClient();
    private static final JsonMapper JSON = new JsonMapper();
    private static final String DEFAULT_SETTINGS = "--spring.profiles.active=eureka-defaults";

    private static final Path JAR = Prerequisite.fromRoot("registries/eureka/test-server/target/app.jar");

    private static final EurekaProcess SHARED = new EurekaProcess();

    private final int port = ServerProcess.freePort();
    private final int securePort = ServerProcess.freePort();
    private final ServerProcess process;

    private EurekaProcess() {
        this.process = new ServerProcess(Path.of(System.getProperty("java.home"), "bin", "java"))
                .with("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx256m")
                .with("-jar", JAR.toString(), "--server.port=" + port);
    }

    /** Returns the server that test classes share. The server starts on first use and stops with this JVM. */
    public static EurekaProcess shared() {
        return SHARED;
    }

    public static EurekaProcess start(String... options) {
        EurekaProcess server = new EurekaProcess();
        server.process.with(options);
        server.restart();
        return server;
    }

    /** Starts a server without the test settings, so its responses can be 30 seconds old. */
    public static EurekaProcess startWithDefaultSettings() {
        return start(DEFAULT_SETTINGS);
    }

    /** Starts a server with default settings that also registers itself as {@code name}, as Eureka does by default. */
    public static EurekaProcess startSelfRegistered(String name) {
        EurekaProcess server = new EurekaProcess();
        server.process.with(
                DEFAULT_SETTINGS,
                "--spring.application.name=" + name,
                "--eureka.client.register-with-eureka=true",
                "--eureka.client.fetch-registry=true",
                "--eureka.client.service-url.defaultZone=http://localhost:" + server.port + "/eureka/");
        server.restart();
        return server;
    }

    /**
     * Starts two servers that replicate to each other. Their cached responses expire after 5 s instead of three
     * minutes, because Eureka can cache an outdated response while a restarted peer receives the instances.
     */
    public static List<EurekaProcess> startPeers() {
        return startPeers("--eureka.server.response-cache-auto-expiration-in-seconds=5");
    }

    /** Starts two servers that replicate to each other, without the test settings. */
    public static List<EurekaProcess> startPeersWithDefaultSettings() {
        return startPeers(DEFAULT_SETTINGS);
    }

    /**
     * Creates two peers without the test settings, and does not start them. Each peer also has a {@link #securePort()},
     * which serves TLS and requires a password.
     */
    public static List<EurekaProcess> createSecurePeers(Path certificate, Path key) {
        List<EurekaProcess> peers = createPeers();
        for (EurekaProcess peer : peers) {
            peer.process.with(
                    DEFAULT_SETTINGS,
                    "--secure.port=" + peer.securePort,
                    "--secure.certificate=" + certificate,
                    "--secure.key=" + key,
                    "--secure.accounts=" + peer.accountsFile());
        }
        return peers;
    }

    /** Returns the TLS port of a {@linkplain #createSecurePeers secure peer}. */
    public int securePort() {
        return securePort;
    }

    /** Returns the file with a line {@code user:password} per account, which a secure peer reads for each request. */
    public Path accountsFile() {
        return process.folder().resolve("accounts");
    }

    private static List<EurekaProcess> createPeers() {
        EurekaProcess first = new EurekaProcess();
        EurekaProcess second = new EurekaProcess();
        first.addPeer(second);
        second.addPeer(first);
        return List.of(first, second);
    }

    private static List<EurekaProcess> startPeers(String option) {
        List<EurekaProcess> peers = createPeers();
        for (EurekaProcess peer : peers) {
            peer.process.with(option);
            peer.restart();
        }
        return peers;
    }

    /** Starts a Spring Cloud Netflix application that registers as {@code name} and polls for changes every second. */
    public static EurekaProcess startApplication(String name, EurekaProcess server) {
        EurekaProcess application = new EurekaProcess();
        application.addPeer(server);
        application.process.with(
                "--spring.application.name=" + name,
                "--eureka.client.register-with-eureka=true",
                "--eureka.client.fetch-registry=true",
                "--eureka.client.registry-fetch-interval-seconds=1",
                "--eureka.client.initial-instance-info-replication-interval-seconds=0",
                "--eureka.instance.prefer-ip-address=true",
                "--eureka.instance.ip-address=127.0.0.1");
        application.restart();
        return application;
    }

    private void addPeer(EurekaProcess peer) {
        process.with(
                "--eureka.instance.hostname=127.0.0.1",
                "--eureka.client.service-url.defaultZone=http://localhost:" + peer.port + "/eureka/");
    }

    /** Returns the instances of {@code service} that Spring Cloud's discovery client finds. */
    public List<String> discoverInstances(String service) {
        JsonNode instances = call(new Request.Builder()
                .url("http://127.0.0.1:" + port + "/found/" + service)
                .build());
        return instances.valueStream().map(JsonNode::asString).toList();
    }

    @Override
    public void kill() {
        process.kill();
    }

    @Override
    public void restart() {
        kill();
        launch();
        awaitReady();
    }

    /** Starts the server without waiting. */
    public void launch() {
        Prerequisite.requireFile(JAR, "mvn package -Pall -pl registries/eureka/test-server");
        process.launch();
    }

    /** Waits until the server responds. */
    public void awaitReady() {
        process.awaitReady(() -> applications().has("applications"));
    }

    /** Without a peer, Eureka loses its data on every restart. */
    @Override
    public void restartEmpty() {
        restart();
    }

    @Override
    public boolean keepsData() {
        return false;
    }

    /** Eureka accepts any string as an address. */
    @Override
    public void addIllegalEntry(String service) {
        registerForeign(service, "broken", "no host!");
    }

    /** Registers an instance with the default lease, as a third-party tool would. */
    public void registerForeign(String service, String id, String host) {
        String json = "{\"instance\":{\"instanceId\":\"" + id + "\",\"app\":\"" + service.toUpperCase(Locale.ROOT)
                + "\",\"vipAddress\":\"" + service
                + "\",\"hostName\":\"" + host + "\",\"ipAddr\":\"" + host + "\",\"status\":\"UP\","
                + "\"port\":{\"$\":80,\"@enabled\":\"true\"},\"dataCenterInfo\":{\"@class\":"
                + "\"com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo\",\"name\":\"MyOwn\"}}}";
        call(request("/" + service.toUpperCase(Locale.ROOT))
                .post(RequestBody.create(json, MediaType.get("application/json")))
                .build());
    }

    @Override
    public URI uri() {
        return uri("poll=1s&ttl=3s");
    }

    /** Returns the server's URL with the given query. */
    public URI uri(String query) {
        return URI.create("eureka://127.0.0.1:" + port + "?" + query);
    }

    /** Sends a heartbeat for an instance. */
    public void renewLease(String service, String id) {
        call(request("/" + service.toUpperCase(Locale.ROOT) + "/" + id)
                .put(RequestBody.EMPTY)
                .build());
    }

    /** Returns the number of instances in the server's response for a service. */
    public int countInstances(String service) {
        return call(request("/" + service.toUpperCase(Locale.ROOT)).build())
                .findParents("instanceId")
                .size();
    }

    /** Overrides the status of an instance, as an operator would. */
    public void takeOutOfService(String service, String id) {
        call(request("/" + service.toUpperCase(Locale.ROOT) + "/" + id + "/status?value=OUT_OF_SERVICE")
                .put(RequestBody.EMPTY)
                .build());
    }

    /** Edits the weight of an instance, as an operator would. */
    public void setWeight(String service, String id, int weight) {
        call(request("/" + service.toUpperCase(Locale.ROOT) + "/" + id + "/metadata?weight=" + weight)
                .put(RequestBody.EMPTY)
                .build());
    }

    private Request.Builder request(String path) {
        return new Request.Builder()
                .url("http://127.0.0.1:" + port + "/eureka/apps" + path)
                .header("Accept", "application/json");
    }

    private static JsonNode call(Request request) {
        try (Response response = HTTP.newCall(request).execute()) {
            String body = response.body().string();
            return body.isBlank() ? JSON.createObjectNode() : JSON.readTree(body);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the whole registry, from the same cache as a client gets it. */
    public JsonNode applications() {
        return call(request("").build());
    }

    /** Waits until the server has discarded all recent changes. */
    public void awaitEmptyDelta() {
        await().until(() ->
                call(request("/delta").build()).findParents("instanceId").isEmpty());
    }

    /** Starts the server, or empties it if it is already running. */
    public EurekaProcess ensureRunning() {
        if (process.isRunning()) {
            clear();
        } else {
            restart();
        }
        return this;
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        ensureRunning();
    }

    @Override
    public void afterEach(ExtensionContext context) {
        clear();
    }

    private void clear() {
        applications()
                .findParents("instanceId")
                .forEach(instance -> call(request("/" + instance.path("app").asString() + "/"
                                + instance.path("instanceId").asString())
                        .delete()
                        .build()));
    }

    @Override
    public void close() {
        if (this != SHARED) {
            process.close();
        }
    }
}
