package io.rollcall.testing.process;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs three real Nacos nodes. Each node has its own network namespace, and a bridge in a fourth namespace connects
 * them. Tests reach the nodes through tunnels, which a partition does not affect. Needs root and iproute2. Not
 * thread-safe.
 */
public final class NacosCluster implements AutoCloseable {
    private static final List<String> ADDRESSES = List.of("10.77.0.1", "10.77.0.2", "10.77.0.3");
    private static final AtomicInteger CLUSTERS = new AtomicInteger();

    private final NacosProcess.Version version;
    private final String bridge = "rollcall-nacos-" + ProcessHandle.current().pid() + "-" + CLUSTERS.incrementAndGet();
    private final List<String> namespaces = new ArrayList<>();
    private final List<NacosProcess> nodes = new ArrayList<>();

    /** Creates a cluster without starting it. */
    public NacosCluster(NacosProcess.Version version) {
        this.version = version;
    }

    /** Starts the nodes, and waits until all of them respond. */
    public void start() {
        assumeTrue("root".equals(System.getProperty("user.name")), "a bridge between network namespaces needs root");
        addNamespace(bridge);
        runIp("-n %s link add switch up type bridge", bridge);
        ADDRESSES.forEach(this::addNode);
        nodes.forEach(NacosProcess::startProcess);
        nodes.forEach(NacosCluster::awaitNode);
        nodes.forEach(NacosProcess::awaitFirstSnapshot);
    }

    private void addNode(String address) {
        String namespace = bridge + "-" + nodes.size();
        addNamespace(namespace);
        runIp("-n %s link add port%d type veth peer name eth0 netns %s", bridge, nodes.size(), namespace);
        runIp("-n %s address add %s/24 dev eth0", namespace, address);
        runIp("-n %s link set eth0 up", namespace);
        reconnectNode(nodes.size());
        List<String> options = List.of(
                "--add-opens=java.base/java.lang=ALL-UNNAMED",
                "--add-opens=java.base/java.lang.reflect=ALL-UNNAMED",
                "--add-opens=java.base/java.util=ALL-UNNAMED",
                "-DembeddedStorage=true",
                "-Dnacos.standalone=false",
                "-Dnacos.functionMode=naming",
                "-Dnacos.core.auth.admin.enabled=true", // the default of Nacos 3
                "-Dserver.address=0.0.0.0",
                "-Dnacos.inetutils.ip-address=" + address,
                "-Dnacos.member.list="
                        + String.join(
                                ",",
                                ADDRESSES.stream()
                                        .map(member -> member + ":8848")
                                        .toList()));
        nodes.add(new NacosProcess(version, false, List.of("ip", "netns", "exec", namespace), options));
    }

    private void addNamespace(String name) {
        runIp("netns add %s", name);
        namespaces.add(name);
    }

    private static void awaitNode(NacosProcess node) {
        node.awaitReady();
        await().atMost(Duration.ofMinutes(3))
                .ignoreExceptions()
                .until(() -> !node.list("serviceName=ready").isEmpty());
    }

    /** Returns the node with the given index, from 0 to 2. */
    public NacosProcess node(int index) {
        return nodes.get(index);
    }

    /** Starts a killed node, and waits until it serves lists. */
    public void startNode(int index) {
        node(index).startProcess();
        awaitNode(node(index));
    }

    /** Drops all packets between a node and its peers. */
    public void cutOffNode(int index) {
        runIp("-n %s link set port%d nomaster", bridge, index);
    }

    /** Connects a node to its peers. */
    public void reconnectNode(int index) {
        runIp("-n %s link set port%d master switch up", bridge, index);
    }

    private static void runIp(String format, Object... arguments) {
        try (ChildProcess ip = ChildProcess.startScript(
                Path.of("ip"), format.formatted(arguments).split(" "))) {
            if (ip.awaitExit() != 0) {
                throw new IllegalStateException("ip " + format.formatted(arguments) + ": " + ip.lines());
            }
        }
    }

    @Override
    public void close() {
        nodes.forEach(NacosProcess::close);
        namespaces.forEach(name -> runIp("netns delete %s", name));
    }
}
