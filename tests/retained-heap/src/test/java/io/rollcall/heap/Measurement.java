package io.rollcall.heap;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.testing.process.ChildProcess;
import io.rollcall.testing.process.RealTime;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Runs one caller in a separate JVM, and replaces the instances that it calls. Not thread-safe. */
final class Measurement implements AutoCloseable {
    private static final int INSTANCES = 1_000;
    private static final int BATCH_SIZE = 50;
    private static final int MAX_ROUNDS = 100;

    enum Balancer {
        ROLLCALL,
        SPRING
    }

    private final MockRegistry registry =
            MockRegistry.builder().ttl(Duration.ofHours(1)).start();
    private final Client client;
    private final ChildProcess caller;
    private final List<Instance> instances = new ArrayList<>();
    private final Set<Integer> usedPorts = new HashSet<>();
    private int commandCount;
    private long initialBytes;
    private long lastDepartureNanos;

    Measurement(Client client, Balancer balancer) {
        this.client = client;
        this.caller = ChildProcess.start(
                CallerApplication.class,
                jvmOptions(client),
                client.name(),
                "--rollcall.enabled=" + (balancer == Balancer.ROLLCALL),
                "--rollcall.registry=" + registry.uri());
    }

    private static List<String> jvmOptions(Client client) {
        // As in a real application, the class path has at most one gateway and one web server.
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(jar -> client == Client.WEBFLUX_GATEWAY || !jar.contains("gateway-server-webflux"))
                .filter(jar -> client == Client.MVC_GATEWAY || !jar.matches(".*(webmvc|tomcat).*\\.jar"))
                .collect(joining(File.pathSeparator));
        // Each collection removes all garbage, and also the soft references, whose later removal could hide a leak.
        return List.of("-cp", classPath, "-XX:MarkSweepAlwaysCompactCount=1", "-XX:SoftRefLRUPolicyMSPerMB=0");
    }

    /** Warms the caller up, and then lets it call 1,000 instances that leave again. */
    void callShortLivedInstances() throws IOException {
        // Use few instances here. If their memory is freed only later, it lowers the result.
        deploy(2);
        deploy(1);
        for (int i = 0; i < 3; i++) {
            initialBytes = Long.parseLong(execute("measure"));
            callInstances();
        }
        for (int i = 0; i < INSTANCES; i += BATCH_SIZE) {
            deploy(BATCH_SIZE);
        }
        deploy(1);
        lastDepartureNanos = System.nanoTime();
    }

    /** Returns the heap growth per departed instance, at least {@code delay} after the last instance has left. */
    double measureBytesAfter(Duration delay) {
        // Keep calling, because the eviction of an idle service would hide a leak in its balancer.
        do {
            RealTime.sleep(Duration.ofSeconds(5));
            callInstances();
        } while (System.nanoTime() - lastDepartureNanos < delay.toNanos());
        return (double) (Long.parseLong(execute("measure")) - initialBytes) / INSTANCES;
    }

    /** Replaces all instances with instances at new addresses, and lets the caller call each of them. */
    private void deploy(int count) throws IOException {
        List<Instance> oldInstances = List.copyOf(instances);
        instances.clear();
        while (instances.size() < count) {
            Instance instance = client == Client.GRPC ? Instance.startGrpc() : Instance.startHttp();
            if (usedPorts.add(instance.port())) {
                instances.add(instance);
                registry.register(RegistrationRequest.of("shop", "127.0.0.1", instance.port())
                        .id("shop-" + instance.port())
                        .build());
            } else {
                instance.stop();
            }
        }
        oldInstances.forEach(instance -> registry.deregister("shop", "shop-" + instance.port()));
        try {
            for (int round = 0;
                    !instances.stream().allMatch(instance -> instance.called().get());
                    round++) {
                assertThat(round)
                        .as("rounds until %s has called every instance", client)
                        .isLessThan(MAX_ROUNDS);
                callInstances();
            }
        } finally {
            oldInstances.forEach(Instance::stop);
        }
    }

    private void callInstances() {
        execute(instances.stream()
                .map(Instance::port)
                .sorted()
                .map(String::valueOf)
                .collect(joining(" ", "call ", "")));
    }

    private String execute(String command) {
        String prefix = "#" + ++commandCount + " ";
        caller.writeLine(prefix + command);
        return caller.awaitLine(prefix).substring(prefix.length());
    }

    @Override
    public void close() {
        caller.close();
        instances.forEach(Instance::stop);
        registry.close();
    }
}
