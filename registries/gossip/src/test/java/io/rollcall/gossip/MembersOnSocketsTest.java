package io.rollcall.gossip;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.RegistryException.Kind;
import io.rollcall.registry.ServiceView;
import io.rollcall.registry.WatchListener;
import io.rollcall.testing.process.ServerProcess;
import io.rollcall.time.TimeSource;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests Rollcall members on real sockets, without Serf agents. */
@Tag("extended")
class MembersOnSocketsTest {
    private static final ServiceInstance ORDERS = ServiceInstance.named("orders")
            .id("o-1")
            .host("127.0.0.1")
            .port(8080)
            .build();

    private final List<RegistryBackend> members = new ArrayList<>();
    private final int port = ServerProcess.freePort();

    @AfterEach
    void close() {
        members.forEach(RegistryBackend::close);
    }

    private RegistryBackend member(String url) {
        RegistryBackend backend = new GossipRegistryProvider()
                .create(URI.create(url), BackendContext.of(TimeSource.system(), Duration.ofSeconds(60)));
        members.add(backend);
        return backend;
    }

    private static List<ServiceInstance> orders(RegistryBackend member) {
        return member.fetch("orders", null).orElseThrow().instances();
    }

    private RegistryBackend startSeed(String options) {
        return member("gossip://127.0.0.1:" + port + "?port=" + port + options);
    }

    @Test
    void requestsFailUntilAnotherMemberResponds() {
        RegistryBackend isolatedMember = member("gossip://127.0.0.1:" + port);

        assertThatThrownBy(() -> isolatedMember.register(ORDERS))
                .isInstanceOfSatisfying(
                        RegistryException.class, e -> assertThat(e.kind()).isEqualTo(Kind.UNAVAILABLE))
                .hasMessageContaining("no other member responds");
        RegistryBackend seed = startSeed("");
        seed.services();

        await().ignoreExceptions().until(() -> isolatedMember.register(ORDERS) != null);
        await().until(() -> orders(seed).equals(List.of(ORDERS)));
    }

    @Test
    void leavesClusterBeforeJvmExits() {
        RegistryBackend seed = startSeed("");
        seed.services();
        RegistryBackend exitingMember = member("gossip://127.0.0.1:" + port);
        await().ignoreExceptions().until(() -> exitingMember.register(ORDERS) != null);
        await().until(() -> orders(seed).equals(List.of(ORDERS)));

        exitingMember.prepareForExit();

        await().until(() -> orders(seed).isEmpty());
    }

    @Test
    void keepsGossipingWhileListenerHangs() {
        RegistryBackend seed = startSeed("");
        seed.register(ORDERS);
        CompletableFuture<Boolean> blocked = new CompletableFuture<>();
        CompletableFuture<Boolean> release = new CompletableFuture<>();
        seed.watch(Set.of("orders"), new WatchListener() {
            @Override
            public void onChange(ServiceView view) {
                blocked.complete(true);
                release.join();
            }

            @Override
            public void onKeepAlive() {}

            @Override
            public void onEnd(@Nullable RegistryException cause) {}
        });
        try {
            assertThat(blocked).succeedsWithin(AWAIT_TIMEOUT);

            RegistryBackend newMember = member("gossip://127.0.0.1:" + port);

            await().ignoreExceptions().until(() -> orders(newMember).equals(List.of(ORDERS)));
        } finally {
            release.complete(true);
        }
    }

    @Test
    void portThatIsInUseIsNamed() throws IOException {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            assertThatThrownBy(() -> startSeed("").services())
                    .isInstanceOf(RegistryException.class)
                    .hasMessageContaining("port " + socket.getLocalPort() + ": ")
                    .hasMessageContaining(
                            "(expected: a port that is free for both UDP and TCP). Next: Stop the process");
        }
    }

    @Test
    void packetToAnAddressOfAnUnsupportedKindIsLost() throws IOException {
        try (Sockets sockets = Sockets.bind(
                InetAddress.getLoopbackAddress(),
                List.of(0),
                new Streams(new Keyring(List.of())),
                BackendContext.of(TimeSource.system(), Duration.ofSeconds(60)))) {
            assertThatCode(() -> sockets.send(InetSocketAddress.createUnresolved("unresolved", 7946), new byte[1]))
                    .doesNotThrowAnyException();
        }
    }

    @Test
    void memberWithoutTheKeyLearnsAndChangesNothing(@TempDir Path folder) throws IOException {
        Path key = Files.writeString(folder.resolve("key"), "MDEyMzQ1Njc4OWFiY2RlZg==");
        Path otherKey = Files.writeString(folder.resolve("other"), "ZmVkY2JhOTg3NjU0MzIxMA==");
        RegistryBackend seed = startSeed("&keyFile=" + UrlPaths.encoded(key));
        seed.register(ORDERS);

        for (String options : List.of("", "?keyFile=" + UrlPaths.encoded(otherKey))) {
            RegistryBackend outsider = member("gossip://127.0.0.1:" + port + options);
            assertThatThrownBy(() -> outsider.fetch("orders", null)).hasMessageContaining("no other member responds");
        }

        assertThat(orders(seed)).containsExactly(ORDERS);
    }

    @Test
    void membersMeetOverIpv6(@TempDir Path folder) {
        String url = "gossip://[::1]:" + port;
        Path peers = folder.resolve("peers");
        RegistryBackend seed = member(url + "?port=" + port);
        seed.services();

        member(url + "?peers=" + UrlPaths.encoded(peers))
                .register(ORDERS.toBuilder().host("::1").build());

        await().until(() -> !orders(seed).isEmpty());
        assertThat(orders(seed).get(0).authority()).isEqualTo("[::1]:8080");
        await().untilAsserted(() -> assertThat(peers).hasContent("0:0:0:0:0:0:0:1 " + port));
    }

    @Test
    void joinsThroughSavedPeersIfSeedIsDown(@TempDir Path folder) throws IOException {
        Path peers = Files.writeString(folder.resolve("peers"), "127.0.0.1 " + port + "\n");
        startSeed("").register(ORDERS);

        RegistryBackend restartedMember =
                member("gossip://127.0.0.1:" + ServerProcess.freePort() + "?peers=" + UrlPaths.encoded(peers));

        assertThat(orders(restartedMember)).containsExactly(ORDERS);
    }

    @Test
    void rejectsOversizedInstances() {
        RegistryBackend seed = startSeed("");
        ServiceInstance.Builder builder = ORDERS.toBuilder();
        for (int i = 0; i < 64; i++) {
            builder.metadata("note-" + i, "x".repeat(1_024));
        }

        seed.register(ORDERS);
        assertThatThrownBy(() -> seed.register(builder.build()))
                .isInstanceOfSatisfying(
                        RegistryException.class, e -> assertThat(e.kind()).isEqualTo(Kind.INVALID))
                .hasMessageContaining("expected: at most 65536");
        assertThat(orders(seed)).containsExactly(ORDERS);
    }
}
