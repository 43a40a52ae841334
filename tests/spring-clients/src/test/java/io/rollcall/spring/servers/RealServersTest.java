package io.rollcall.spring.servers;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.rollcall.spring.servers.Callers.Client;
import io.rollcall.testing.Certificate;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import okhttp3.tls.HeldCertificate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.jetty.servlet.JettyServletWebServerFactory;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;

/** A healthy server with default settings gets each POST exactly once. Each row has a new server and new clients. */
@Tag("process")
class RealServersTest {
    private static final Duration GET_TIMEOUT = Duration.ofMillis(500);
    private static final Certificate CERTIFICATE = createCertificate();

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Queue<String> postIds = new ConcurrentLinkedQueue<>();
    private RealServer server;
    private Callers callers;

    enum Server {
        TOMCAT,
        TOMCAT_HTTP2,
        TOMCAT_TLS,
        TOMCAT_TLS_HTTP2,
        JETTY,
        JETTY_HTTP2,
        JETTY_TLS,
        JETTY_TLS_HTTP2,
        NODE
    }

    enum Load {
        MANY_UPLOADS,
        LARGE_UPLOADS,
        TIMEOUTS_BESIDE_POSTS
    }

    private static Certificate createCertificate() {
        try {
            return Certificate.withNames(Callers.SERVICE, "127.0.0.1");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private void start(Server type) throws IOException {
        boolean isSecure = type.name().contains("TLS");
        boolean hasHttp2 = type.name().contains("HTTP2");
        HeldCertificate held = CERTIFICATE.heldCertificate();
        PemSslStoreDetails keys =
                PemSslStoreDetails.forCertificate(held.certificatePem()).withPrivateKey(held.privateKeyPkcs8Pem());
        SslBundle bundle = isSecure ? SslBundle.of(new PemSslStoreBundle(keys, null)) : null;
        server = switch (type) {
            case TOMCAT, TOMCAT_HTTP2, TOMCAT_TLS, TOMCAT_TLS_HTTP2 ->
                new BootServer(new TomcatServletWebServerFactory(), bundle, hasHttp2);
            case JETTY, JETTY_HTTP2, JETTY_TLS, JETTY_TLS_HTTP2 ->
                new BootServer(new JettyServletWebServerFactory(), bundle, hasHttp2);
            case NODE -> new NodeServer();
        };
        callers = new Callers(server.port(), isSecure, CERTIFICATE);
    }

    @AfterEach
    void stop() throws IOException {
        threads.shutdownNow();
        try (RealServer _ = server) {
            callers.close();
        }
    }

    static Stream<Arguments> mainRows() {
        return rows(Stream.of(Server.TOMCAT_TLS_HTTP2));
    }

    static Stream<Arguments> otherRows() {
        return rows(Stream.of(Server.values()).filter(type -> type != Server.TOMCAT_TLS_HTTP2));
    }

    private static Stream<Arguments> rows(Stream<Server> servers) {
        return servers.flatMap(type -> Stream.of(Client.values())
                .flatMap(client -> Stream.of(Load.values()).map(load -> Arguments.of(type, client, load))));
    }

    @ParameterizedTest
    @MethodSource("mainRows")
    void everyPostArrivesOnceAtTomcatWithHttp2(Server type, Client client, Load load) throws Exception {
        run(type, client, load);
    }

    @ParameterizedTest
    @MethodSource("otherRows")
    @Tag("slow")
    void everyPostArrivesOnceAtOtherServers(Server type, Client client, Load load) throws Exception {
        run(type, client, load);
    }

    private void run(Server type, Client client, Load load) throws Exception {
        start(type);
        assertThat(post(client, "/", 10)).isEqualTo(200); // With HTTP/2, all further calls would share its connection.

        List<Future<Integer>> posts = switch (load) {
            case MANY_UPLOADS -> startPosts(client, 32, 30, 8_300);
            case LARGE_UPLOADS -> startPosts(client, 2, 10, 1_000_000);
            case TIMEOUTS_BESIDE_POSTS -> timeOutGetsBesidePosts(client);
        };

        for (Future<Integer> post : posts) {
            assertThat(post).succeedsWithin(AWAIT_TIMEOUT).isEqualTo(200);
        }
        assertEachPostHasArrivedOnce();
    }

    private List<Future<Integer>> startPosts(Client client, int callerCount, int postsPerCaller, int bytes) {
        return startAll(callerCount, () -> {
            int status = 200;
            for (int i = 0; i < postsPerCaller && status == 200; i++) {
                status = post(client, "/", bytes);
            }
            return status;
        });
    }

    private List<Future<Integer>> timeOutGetsBesidePosts(Client client) throws Exception {
        List<Future<Integer>> posts = startAll(3, () -> post(client, "/hold", 100));
        await().until(() -> postIds.size() == 4 && postIds.stream().allMatch(id -> server.countArrivals(id) > 0));

        Callable<Throwable> get = () -> catchThrowable(() -> callers.send(client, "/hold?get", null, GET_TIMEOUT));
        for (Future<Throwable> failure : startAll(12, get)) {
            assertThat(failure).succeedsWithin(AWAIT_TIMEOUT).isNotNull();
        }

        assertThat(post(Client.APACHE, "/release", 10)).isEqualTo(200);
        return posts;
    }

    /**
     * Node.js announces 5 s, and closes an idle connection after 6 s. If it is busy at that moment, it closes the
     * connection before it reads a request that has just arrived.
     */
    @ParameterizedTest
    @EnumSource
    @Execution(ExecutionMode.CONCURRENT)
    void postArrivesOnceWhileNodeClosesIdleConnection(Client client) throws Exception {
        start(Server.NODE);
        Client otherClient = client == Client.APACHE ? Client.HTTP_CLIENT : Client.APACHE;
        assertThat(post(otherClient, "/", 10)).isEqualTo(200);
        assertThat(post(client, "/", 10)).isEqualTo(200);

        Thread.sleep(5_500);
        Future<Integer> computation = threads.submit(() -> post(otherClient, "/compute", 10));
        Thread.sleep(300);

        assertThat(post(client, "/", 10)).isEqualTo(200);
        assertThat(computation).succeedsWithin(AWAIT_TIMEOUT);
        assertEachPostHasArrivedOnce();
    }

    private <T> List<Future<T>> startAll(int count, Callable<T> task) {
        List<Future<T>> results = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            results.add(threads.submit(task));
        }
        return results;
    }

    private int post(Client client, String path, int bytes) throws IOException, InterruptedException {
        String id = UUID.randomUUID().toString();
        postIds.add(id);
        return callers.send(client, path + "?" + id, new byte[bytes], AWAIT_TIMEOUT);
    }

    private void assertEachPostHasArrivedOnce() {
        await().untilAsserted(
                        () -> assertThat(postIds).map(server::countArrivals).containsOnly(1));
    }
}
