package io.rollcall.gossip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.time.TimeSource;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that Rollcall members and real Serf agents discover each other's services. */
@Tag("process")
class SerfTest {
    private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(60);
    private static final BackendContext CONTEXT = BackendContext.of(TimeSource.system(), Duration.ofSeconds(10));
    private static final String KEY = "MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=";
    private static final String NEXT_KEY = "ZmVkY2JhOTg3NjU0MzIxMGZlZGNiYTk4NzY1NDMyMTA=";
    private static final ServiceInstance ORDERS = ServiceInstance.named("orders")
            .id("o-1")
            .host("127.0.0.1")
            .port(8080)
            .version("1.4.0")
            .build();

    private final List<AutoCloseable> open = new ArrayList<>();

    @AfterEach
    void close() throws Exception {
        for (int i = open.size() - 1; i >= 0; i--) {
            open.get(i).close();
        }
    }

    private SerfAgent agent(String name, String... options) {
        SerfAgent agent = SerfAgent.start(name, options);
        open.add(agent);
        return agent;
    }

    private RegistryBackend joining(SerfAgent agent, String options) {
        RegistryBackend backend = new GossipRegistryProvider()
                .create(URI.create("gossip://127.0.0.1:" + agent.port() + options), CONTEXT);
        open.add(backend);
        return backend;
    }

    private static List<ServiceInstance> instances(RegistryBackend backend, String service) {
        return backend.fetch(service, null).orElseThrow().instances();
    }

    @Test
    void agentsListOurInstancesUntilTheyLeave() {
        SerfAgent seed = agent("seed");
        SerfAgent other = agent("other", "-join=127.0.0.1:" + seed.port());
        RegistryBackend ours = joining(seed, "");

        ours.register(ORDERS);
        String line = other.awaitMember("alive", "service=orders", "port=8080", "version=1.4.0");
        ours.renew(ORDERS.toBuilder().status(InstanceStatus.DRAINING).build());
        other.awaitMember("alive", "status=DRAINING");
        ours.close();

        other.awaitMember(line.split(" ", 2)[0], "left");
        seed.awaitMember(line.split(" ", 2)[0], "left");
    }

    @Test
    void servicesInTagsOfAgentsAreFound() {
        SerfAgent seed = agent("seed");
        RegistryBackend ours = joining(seed, "");
        assertThat(instances(ours, "web")).isEmpty();

        SerfAgent web = agent(
                "web-1",
                "-tag",
                "service=web",
                "-tag",
                "port=80",
                "-tag",
                "zone=eu-1a",
                "-join=127.0.0.1:" + seed.port());
        await().atMost(AWAIT_TIMEOUT).until(() -> !instances(ours, "web").isEmpty());
        ServiceInstance found = instances(ours, "web").get(0);
        assertThat(found.id()).isEqualTo("web-1");
        assertThat(found.authority()).isEqualTo("127.0.0.1:80");
        assertThat(found.zone()).isEqualTo("eu-1a");

        web.kill();
        await().atMost(AWAIT_TIMEOUT).until(() -> instances(ours, "web").isEmpty());
    }

    @Test
    void keysAreChangedWhileTheFleetRuns(@TempDir Path folder) throws IOException {
        Path ring = Files.writeString(folder.resolve("ring"), "[\"" + KEY + "\"]");
        Path keyFile = Files.writeString(folder.resolve("key"), KEY + "\n");
        SerfAgent seed = agent("seed", "-keyring-file=" + ring);
        RegistryBackend ours = joining(seed, "?keyFile=" + UrlPaths.encoded(keyFile));
        ours.register(ORDERS);
        seed.awaitMember("alive", "service=orders");

        seed.command("keys", "-install=" + NEXT_KEY);
        seed.command("keys", "-use=" + NEXT_KEY);
        seed.command("keys", "-remove=" + KEY);

        assertThat(seed.command("keys", "-list")).contains(NEXT_KEY + "  [2/2]");
        await().atMost(AWAIT_TIMEOUT).until(() -> Files.readString(keyFile).contains(NEXT_KEY));
        assertThat(keyFile).content().doesNotContain(KEY);
        ours.register(ORDERS.toBuilder().version("1.5.0").build());
        seed.awaitMember("alive", "version=1.5.0");
    }

    @Test
    void largeInstancesAreFetchedFromTheirProcess() {
        SerfAgent seed = agent("seed");
        RegistryBackend one = joining(seed, "");
        RegistryBackend other = joining(seed, "");
        ServiceInstance large =
                ORDERS.toBuilder().metadata("note", "x".repeat(1_000)).build();
        ServiceInstance second = ORDERS.toBuilder().id("o-2").port(8081).build();

        one.register(large);
        one.register(second);

        await().atMost(AWAIT_TIMEOUT).until(() -> instances(other, "orders").equals(List.of(large, second)));
        seed.awaitMember("alive", "service=orders");
        one.deregister(large);
        await().atMost(AWAIT_TIMEOUT).until(() -> instances(other, "orders").equals(List.of(second)));
    }
}
