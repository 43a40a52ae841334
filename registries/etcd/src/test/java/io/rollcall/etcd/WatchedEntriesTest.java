package io.rollcall.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.ServiceView;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

@Tag("process")
class WatchedEntriesTest {
    private static final JsonMapper JSON = new JsonMapper();

    private final WatchedEntries users = new WatchedEntries(
            "users",
            new EtcdViews(
                    new Keys("/shop/"),
                    "etcd://localhost:2379",
                    BackendContext.of(TimeSource.system(), Duration.ofMinutes(1))));

    private static JsonNode entry(String id, int port, int revision) {
        return JSON.createObjectNode()
                .put("key", EtcdServer.base64("/shop/users/" + id))
                .put("value", EtcdServer.base64("10.0.0.1:" + port))
                .put("mod_revision", Integer.toString(revision));
    }

    @Test
    void reusesUnchangedInstance() {
        ServiceView before = users.replaceEntries(
                new Ranges.Entries(2, 2, List.of(new KeyValue(entry("a", 80, 1)), new KeyValue(entry("b", 81, 2)))),
                "0");

        ServiceView after = Objects.requireNonNull(users.apply(
                List.of(JSON.createObjectNode().set("kv", entry("b", 82, 3))), 3));

        assertThat(after.instances()).extracting(ServiceInstance::port).containsExactly(80, 82);
        assertThat(after.instances().get(0)).isSameAs(before.instances().get(0));
    }
}
