package io.rollcall.consul;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.testing.process.ChildProcess;
import io.rollcall.time.TimeSource;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the size limits with Consul, which has the largest entries of all supported registries. */
@Tag("process")
class LargeFleetTest {
    private static final int SIZE = 10_000;

    /** An instance with a node check and a service check, as Consul 1.21 lists it. */
    private static final String ENTRY = """
            {"Node":{"ID":"5d2a1f8e-0c1b-4a57-9d0f-3f3e8f5b7a10","Node":"n-%1$d","Address":"10.0.0.1","Datacenter":"dc1",
            "TaggedAddresses":{"lan":"10.0.0.1","lan_ipv4":"10.0.0.1","wan":"10.0.0.1","wan_ipv4":"10.0.0.1"},
            "Meta":{"consul-network-segment":"","consul-version":"1.21.0"},"CreateIndex":5,"ModifyIndex":6},
            "Service":{"ID":"orders-%1$d","Service":"orders","Tags":[],"Address":"10.0.0.1",
            "TaggedAddresses":{"lan_ipv4":{"Address":"10.0.0.1","Port":80},"wan_ipv4":{"Address":"10.0.0.1","Port":80}},
            "Meta":{%2$s},"Port":80,"Weights":{"Passing":1,"Warning":1},"EnableTagOverride":false,
            "Proxy":{"Mode":"","MeshGateway":{},"Expose":{}},"Connect":{},"PeerName":"","CreateIndex":9,"ModifyIndex":9},
            "Checks":[%3$s,%3$s]}""";

    private static final String CHECK = """
            {"Node":"n","CheckID":"service:orders","Name":"lease","Status":"passing","Notes":"","Output":"",
            "ServiceID":"orders","ServiceName":"orders","ServiceTags":[],"Type":"ttl","Interval":"","Timeout":"",
            "ExposedPort":0,"Definition":{},"CreateIndex":9,"ModifyIndex":9}""";

    private static byte[] list() {
        String metadata = IntStream.range(0, 20)
                .mapToObj(i -> "\"key-" + i + "\":\"a value " + i + "\"")
                .collect(Collectors.joining(","));
        return IntStream.range(0, SIZE)
                .mapToObj(i -> ENTRY.formatted(i, metadata, CHECK).replace("\n", ""))
                .collect(Collectors.joining(",", "[", "]"))
                .getBytes(UTF_8);
    }

    /** Fault: A compressed response of 30 KB expands to millions of values, and the application runs out of memory. */
    @Test
    void largeFleetIsRead() throws Exception {
        byte[] list = list();
        HttpServer agent = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        agent.createContext("/", exchange -> {
            try (exchange) {
                exchange.getResponseHeaders().set("X-Consul-Index", "9");
                exchange.sendResponseHeaders(200, list.length);
                exchange.getResponseBody().write(list);
            }
        });
        agent.start();
        String uri = "consul://127.0.0.1:" + agent.getAddress().getPort();

        try (ChildProcess reader = ChildProcess.start(Reader.class, List.of("-Xmx512m"), uri)) {
            assertThat(reader.awaitExit()).isZero();
            assertThat(reader.lines()).containsExactly("read " + SIZE, "read " + SIZE);
        } finally {
            agent.stop(0);
        }
    }

    static final class Reader {
        public static void main(String[] args) {
            BackendContext context = BackendContext.of(TimeSource.system(), Duration.ofSeconds(60));
            try (RegistryBackend consul = new ConsulRegistryProvider().create(URI.create(args[0]), context)) {
                for (int i = 0; i < 2; i++) {
                    int size = consul.fetch("orders", null)
                            .orElseThrow()
                            .instances()
                            .size();
                    System.out.println("read " + size);
                }
            }
        }
    }
}
