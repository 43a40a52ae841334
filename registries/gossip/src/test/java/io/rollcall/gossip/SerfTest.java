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
    private static final BackendContext CONTEXT = BackendContext.of(TimeSource.system(), Duration.ofSeconds(10));
    private static final String KEY = "MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=";
    private static final String NEXT_KEY = "ZmVkY2JhOTg3NjU0MzIxMGZlZGNiYTk4NzY1NDMyMTA=";
    private static final ServiceInstance ORDERS = ServiceInstance.named("orders")
            .id("o-1")
            .host("127.0.0.1")
            .port(8080)
            .version("1.4.0")
            .build();

    private final List<AutoCloseable> resources = new ArrayList<>();

    @AfterEach
    void close() throws Exception {
        for (int i = resources.size() - 1; i >= 0; i--) {
            resources.get(i).close();
        }
    }

    private SerfAgent startAgent(String name, String... options) {
        SerfAgent agent = SerfAgent.start(name, options);
        resources.add(agent);
        return agent;
    }

    private RegistryBackend join(SerfAgent agent, String options) {
        RegistryBackend backend = new GossipRegistryProvider()
                .create(URI.create("gossip://127.0.0.1:" + agent.port() + options), CONTEXT);
        resources.add(backend);
        return backend;
    }

    private static List<ServiceInstance> instances(RegistryBackend backend, String service) {
        return backend.fetch(service, null).orElseThrow().instances();
    }

    @Test
    void agentsListOurInstancesUntilTheyLeave() {
        SerfAgent seed = startAgent("seed");
        SerfAgent otherAgent = startAgent("other", "-join=127.0.0.1:" + seed.port());
        RegistryBackend backend = join(seed, "");

        backend.register(ORDERS);
        String line = otherAgent.awaitMember("alive", "service=orders", "port=8080", "version=1.4.0");
        backend.renew(ORDERS.toBuilder().status(InstanceStatus.DRAINING).build());
        otherAgent.awaitMember("alive", "status=DRAINING");
        backend.close();

        otherAgent.awaitMember(line.split(" ", 2)[0], "left");
        seed.awaitMember(line.split(" ", 2)[0], "left");
    }

    @Test
    void servicesInTagsOfAgentsAreFound() {
        SerfAgent seed = startAgent("seed");
        RegistryBackend backend = join(seed, "");
        assertThat(instances(backend, "web")).isEmpty();

        SerfAgent web = startAgent(
                "web-1",
                "-tag",
                "service=web",
                "-tag",
                "port=80",
                "-tag",
                "zone=eu-1a",
                "-join=127.0.0.1:" + seed.port());
        await().until(() -> !instances(backend, "web").isEmpty());
        ServiceInstance instance = instances(backend, "web").get(0);
        assertThat(instance.id()).isEqualTo("web-1");
        assertThat(instance.authority()).isEqualTo("127.0.0.1:80");
        assertThat(instance.zone()).isEqualTo("eu-1a");

        web.kill();
        await().until(() -> instances(backend, "web").isEmpty());
    }

    @Test
    void keysAreChangedWhileTheFleetRuns(@TempDir Path folder) throws IOException {
        Path ring = Files.writeString(folder.resolve("ring"), "[\"" + KEY + "\"]");
        Path keyFile = Files.writeString(folder.resolve("key"), KEY + "\n");
        SerfAgent seed = startAgent("seed", "-keyring-file=" + ring);
        RegistryBackend backend = join(seed, "?keyFile=" + UrlPaths.encoded(keyFile));
        backend.register(ORDERS);
        seed.awaitMember("alive", "service=orders");

        seed.command("keys", "-install=" + NEXT_KEY);
        seed.command("keys", "-use=" + NEXT_KEY);
        seed.command("keys", "-remove=" + KEY);

        assertThat(seed.command("keys", "-list")).contains(NEXT_KEY + "  [2/2]");
        await().until(() -> Files.readString(keyFile).contains(NEXT_KEY));
        assertThat(keyFile).content().doesNotContain(KEY);
        backend.register(ORDERS.toBuilder().version("1.5.0").build());
        seed.awaitMember("alive", "version=1.5.0");
    }

    @Test
    void largeInstancesAreFetchedFromTheirProcess() {
        SerfAgent seed = startAgent("seed");
        RegistryBackend provider = join(seed, "");
        RegistryBackend caller = join(seed, "");
        ServiceInstance largeInstance =
                ORDERS.toBuilder().metadata("note", "x".repeat(1_000)).build();
        ServiceInstance secondInstance = ORDERS.toBuilder().id("o-2").port(8081).build();

        provider.register(largeInstance);
        provider.register(secondInstance);

        await().until(() -> instances(caller, "orders").equals(List.of(largeInstance, secondInstance)));
        seed.awaitMember("alive", "service=orders");
        provider.deregister(largeInstance);
        await().until(() -> instances(caller, "orders").equals(List.of(secondInstance)));
    }
}
