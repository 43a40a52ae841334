package io.rollcall.mock.dialects;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.rollcall.Rollcall;
import io.rollcall.mock.net.TcpProxy;
import io.rollcall.testing.process.ConsulAgent;
import io.rollcall.testing.process.RealTime;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Compares Rollcall with Spring Cloud Consul for a caller of 200 services that do not change. Prints the figures for
 * performance.md. The test is isolated because it counts the allocations of all threads.
 */
@Tag("slow")
@Isolated
class ConsulGatewayCostTest {
    private static final int SERVICES = 200;
    private static final int INSTANCES = 30;
    private static final Duration ROUND = Duration.ofSeconds(5);
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /** The cost per minute. */
    private record Cost(long requests, long kilobytes, long allocatedMegabytes) {}

    @Test
    void costsAtMostTwiceTheBytesOfSpringCloudConsul() {
        // An agent in development mode would indent its responses.
        try (ConsulAgent consul = ConsulAgent.withData();
                TcpProxy proxy = TcpProxy.to(consul.uri())) {
            registerServices(consul);
            int port = proxy.address().getPort();
            Cost springCost;
            try (ConfigurableApplicationContext app = SpringApp.start(
                    "spring.cloud.consul.host=127.0.0.1",
                    "spring.cloud.consul.port=" + port,
                    "spring.cloud.service-registry.auto-registration.enabled=false",
                    "spring.main.web-application-type=none",
                    "eureka.client.enabled=false")) {
                springCost = measure(proxy, app.getBean(LoadBalancerClient.class)::choose);
            }
            Cost rollcallCost;
            try (Rollcall rollcall = Rollcall.connect("consul://127.0.0.1:" + port)) {
                rollcallCost =
                        measure(proxy, service -> rollcall.service(service).choose());
            }

            System.out.printf("Per idle minute: Spring Cloud Consul %s, Rollcall %s%n", springCost, rollcallCost);
            assertThat(rollcallCost.kilobytes()).isLessThanOrEqualTo(2 * springCost.kilobytes());
        }
    }

    /** Measures for about three minutes, which include several periodic reads of each list by either client. */
    private static Cost measure(TcpProxy proxy, Function<String, Object> picker) {
        pickFromAllServices(picker, 5);
        long startNanos = System.nanoTime();
        long initialRequests = proxy.requests();
        long initialBytes = proxy.bytes();
        Map<Long, Long> initialAllocations = readAllocations();

        pickFromAllServices(picker, 35);

        double minutes = (System.nanoTime() - startNanos) / 60e9;
        long allocatedBytes = readAllocations().entrySet().stream()
                .mapToLong(thread -> thread.getValue() - initialAllocations.getOrDefault(thread.getKey(), 0L))
                .sum();
        return new Cost(
                Math.round((proxy.requests() - initialRequests) / minutes),
                Math.round((proxy.bytes() - initialBytes) / 1e3 / minutes),
                Math.round(allocatedBytes / 1e6 / minutes));
    }

    private static void pickFromAllServices(Function<String, Object> picker, int rounds) {
        for (int round = 0; round < rounds; round++) {
            for (int i = 0; i < SERVICES; i++) {
                assertThat(picker.apply("svc" + i)).isNotNull();
            }
            RealTime.sleep(ROUND);
        }
    }

    /** Returns the allocated bytes of each live thread, by its id. */
    private static Map<Long, Long> readAllocations() {
        Map<Long, Long> allocations = new HashMap<>();
        for (long id : THREADS.getAllThreadIds()) {
            allocations.put(id, THREADS.getThreadAllocatedBytes(id));
        }
        return allocations;
    }

    /** Registers instances as Spring Cloud Consul does, each with an HTTP check, on nodes that the services share. */
    private static void registerServices(ConsulAgent consul) {
        for (int node = 0; node < INSTANCES; node++) {
            consul.put(
                    "/v1/catalog/register", "{\"Node\":\"n%d\",\"Address\":\"127.1.0.%d\"}".formatted(node, node + 1));
        }
        for (int service = 0; service < SERVICES; service++) {
            List<String> operations = new ArrayList<>();
            for (int node = 0; node < INSTANCES; node++) {
                UUID id = UUID.nameUUIDFromBytes(new byte[] {(byte) service, (byte) node});
                operations.add("""
                        {"Service": {"Verb": "set", "Node": "n%1$d", "Service": {"ID": "%2$s-%3$s", "Service": "%2$s",
                          "Port": 9000, "Meta": {"secure": "false", "version": "1.0.0"}}}},
                        {"Check": {"Verb": "set", "Check": {"Node": "n%1$d", "CheckID": "service:%2$s-%3$s",
                          "ServiceID": "%2$s-%3$s", "Name": "health", "Status": "passing",
                          "Output": "HTTP GET http://127.1.0.%4$d:9000/actuator/health: 200 Output: UP"}}}
                        """.formatted(node, "svc" + service, id, node + 1));
            }
            consul.put("/v1/txn", operations.toString());
        }
    }
}
