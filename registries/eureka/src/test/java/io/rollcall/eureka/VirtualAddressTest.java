package io.rollcall.eureka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.ServiceView;
import java.io.IOException;
import java.util.stream.Collectors;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which instances of other applications belong to a service. */
class VirtualAddressTest extends EurekaListsFixture {
    private static final OkHttpClient HTTP = new OkHttpClient();

    /** Each entry is {@code application/id/vipAddress/secureVipAddress}, and its position is its port. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ORDERS/a/orders/-  ORDERS-APP/b/orders/-                   | 1 2
            ORDERS/a/shop/-    BLUE/b/shop,Orders/-  GREEN/c/ORDERS/-  | 1 2 3
            ORDERS/a/orders/-  BLUE/b/orders,Orders/-                  | 1 2
            BLUE/a/orders/-    GREEN/b/Orders/-                        | 1 2
            ORDERS/a/orders/-  ORDERS-APP/a/orders/-                   | 1
            ORDERS/a/orders/-  ORDERS-DEV/b/orders-dev/orders          | 1
            BLUE/a/blue/orders                                         | 1
            """)
    void fetchAndWatchListSameInstances(String entries, String ports) throws IOException {
        registerEntries(entries);

        ServiceView watchedView = new ManualWatch(lists, "orders").latest("orders");
        clocks.advanceSeconds(20);

        assertThat(formatPorts(watchedView)).isEqualTo(ports);
        assertThat(formatPorts(lists.fetch("orders", watchedView))).isEqualTo(ports);
        assertThat(formatPorts(lists.fetch("orders", null))).isEqualTo(ports);
        assertThat(formatPorts(newEndpoint().fetch("orders", watchedView)))
                .as("after a failover")
                .isEqualTo(ports);
    }

    @Test
    void needsNoRequestToFindOrRemoveAlias() throws IOException {
        registerEntries("ORDERS/a/orders/- BLUE/b/orders/-");
        ManualWatch watch = new ManualWatch(lists, "orders");
        assertThat(ids(lists.fetch("orders", null))).containsExactly("a", "b");

        removeBlue();
        watch.poll();

        assertThat(ids(watch.latest("orders"))).containsExactly("a");
        assertThat(proxy.count(ORDERS)).isOne();
        assertThat(proxy.count("/vips/orders")).isZero();
    }

    @Test
    void doesNotReviveAliasAfterReturningToFirstEndpoint() throws IOException {
        registerEntries("ORDERS/a/orders/- BLUE/b/orders/-");
        lists.services();

        removeBlue();
        ServiceView watchedView = new ManualWatch(newEndpoint(), "orders").latest("orders");

        assertThat(ids(lists.fetch("orders", watchedView))).containsExactly("a");
    }

    @ParameterizedTest
    @CsvSource({"GREEN, 20", "ORDERS, 180"})
    void doesNotReviveAliasFromOutdatedCopy(String application, int ageSeconds) throws IOException {
        registerEntries(application + "/a/orders/- BLUE/b/orders/-");
        lists.services();

        removeBlue();
        clocks.advanceSeconds(ageSeconds);

        assertThat(ids(lists.fetch("orders", null))).containsExactly("a");
    }

    @ParameterizedTest
    @CsvSource({"ORDERS, false", "ORDERS, true", "BLUE, false", "BLUE, true"})
    void reportsRestartOnlyIfInstanceIsLostInOutage(String application, boolean failsOver) throws IOException {
        registerEntries("ORDERS/a/orders/- %1$s/b/orders/- %1$s/c/orders/-".formatted(application));
        ServiceView initialView = new ManualWatch(lists, "orders").latest("orders");
        EurekaLists endpoint = failsOver ? newEndpoint() : lists;

        failUpdate();
        assertThat(ids(endpoint.fetch("orders", initialView))).containsExactly("a", "b", "c");
        ManualWatch watch = new ManualWatch(endpoint, "orders");
        sendRequest(application + "/c", new Request.Builder().delete());
        watch.poll();
        assertThat(ids(watch.latest("orders"))).containsExactly("a", "b");
        assertThat(watch.latest("orders").incarnation()).isEqualTo(initialView.incarnation());

        failUpdate();
        sendRequest(application + "/b", new Request.Builder().delete());
        endpoint.fetch("orders", watch.latest("orders"));
        watch.poll();
        assertThat(ids(watch.latest("orders"))).containsExactly("a");
        assertThat(watch.latest("orders").incarnation()).isNotEqualTo(initialView.incarnation());
    }

    private void failUpdate() {
        proxy.reject(DELTA, 503);
        assertThatThrownBy(lists::services).isInstanceOf(RegistryException.class);
        proxy.heal();
    }

    private void registerEntries(String entries) throws IOException {
        int port = 1;
        for (String entry : entries.split(" +")) {
            String[] fields = entry.split("/");
            String json = """
                    {"instance": {"app": "%s", "instanceId": "%s", "vipAddress": "%s", "secureVipAddress": "%s",
                     "hostName": "10.0.0.1", "ipAddr": "10.0.0.1", "port": {"$": %s, "@enabled": "true"},
                     "dataCenterInfo": {"@class": "com.netflix.appinfo.MyDataCenterInfo", "name": "MyOwn"}}}
                    """.formatted(fields[0], fields[1], fields[2], fields[3], port++);
            sendRequest(
                    fields[0], new Request.Builder().post(RequestBody.create(json, MediaType.get("application/json"))));
        }
    }

    private void removeBlue() throws IOException {
        sendRequest("BLUE/b", new Request.Builder().delete());
    }

    private void sendRequest(String path, Request.Builder request) throws IOException {
        try (Response response = HTTP.newCall(
                        request.url(registry.uri() + "/eureka/apps/" + path).build())
                .execute()) {
            assertThat(response.code()).isBetween(200, 204);
        }
    }

    private static String formatPorts(ServiceView view) {
        return view.instances().stream()
                .map(ServiceInstance::port)
                .sorted()
                .map(String::valueOf)
                .collect(Collectors.joining(" "));
    }
}
