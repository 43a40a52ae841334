package io.rollcall.eureka;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.internal.json.Json;
import io.rollcall.registry.support.InvalidEntries;
import io.rollcall.registry.support.TimedViews;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

class ViewsTest {
    private static final ServiceInstance ORDERS = ServiceInstance.named("orders")
            .id("o-1")
            .host("10.0.0.1")
            .port(8080)
            .generation(7)
            .build();

    private final Views views =
            new Views(new TimedViews(TimeSource.system(), false), new InvalidEntries("test", (service, count) -> {}));

    @Test
    void usesIpAddressForHostOfRollcallInstance() {
        JsonNode rollcallEntry =
                InstanceInfo.write(ORDERS, Duration.ofSeconds(30)).path("instance");
        JsonNode sameHostEntry = foreignEntry("here", "10.0.0.1");
        JsonNode otherHostEntry = foreignEntry("elsewhere", "10.0.0.2");

        assertThat(views.view("orders", List.of(rollcallEntry, sameHostEntry, otherHostEntry), 1, null)
                        .instances())
                .extracting(ServiceInstance::authority)
                .containsExactlyInAnyOrder("10.0.0.1:8080", "10.0.0.1:8080", "elsewhere:8080");
    }

    private static JsonNode foreignEntry(String name, String address) {
        return Json.newObject()
                .put("instanceId", name + ".orders.8080")
                .put("hostName", name)
                .put("ipAddr", address)
                .put("status", "UP")
                .set("port", Json.newObject().put("$", 8080).put("@enabled", "true"));
    }
}
