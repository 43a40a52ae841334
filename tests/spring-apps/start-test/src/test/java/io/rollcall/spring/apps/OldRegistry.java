package io.rollcall.spring.apps;

import io.rollcall.mock.MockRegistry;
import io.rollcall.testing.process.NacosProcess;
import java.util.List;
import org.apache.curator.test.TestingServer;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;

/** A registry that applications migrate away from, for use with that registry's Spring starter. */
interface OldRegistry extends AutoCloseable {

    /** Returns the options that enable the registry's starter. */
    List<String> options(boolean registers);

    /** Returns the URL with which Rollcall connects to the registry. */
    String url();

    /** Returns the number of registered instances of {@code service}. */
    int instances(String service) throws Exception;

    /** Starts the registry for the given starter. */
    static OldRegistry start(String starter) throws Exception {
        return switch (starter) {
            case "eureka" -> new Eureka(MockRegistry.start());
            case "consul" -> new Consul(MockRegistry.start());
            case "zookeeper" -> Zookeeper.start();
            case "nacos" -> new Nacos(NacosProcess.start(NacosProcess.Version.V3_1));
            default -> throw new IllegalArgumentException(starter);
        };
    }

    record Eureka(MockRegistry registry) implements OldRegistry {
        @Override
        public List<String> options(boolean registers) {
            return List.of(
                    "--eureka.client.enabled=true",
                    "--eureka.client.register-with-eureka=" + registers,
                    "--eureka.client.service-url.defaultZone=" + registry.uri() + "/eureka");
        }

        @Override
        public String url() {
            return "eureka://" + registry.uri().getAuthority();
        }

        @Override
        public int instances(String service) {
            return registry.instances(service).size();
        }

        @Override
        public void close() {
            registry.close();
        }
    }

    record Consul(MockRegistry registry) implements OldRegistry {
        @Override
        public List<String> options(boolean registers) {
            return List.of(
                    "--spring.cloud.consul.enabled=true",
                    "--spring.cloud.consul.discovery.register=" + registers,
                    "--spring.cloud.consul.port=" + registry.uri().getPort());
        }

        @Override
        public String url() {
            return "consul://" + registry.uri().getAuthority();
        }

        @Override
        public int instances(String service) {
            return registry.instances(service).size();
        }

        @Override
        public void close() {
            registry.close();
        }
    }

    /** A real ZooKeeper server. */
    record Zookeeper(TestingServer server, ZooKeeper client) implements OldRegistry {
        static Zookeeper start() throws Exception {
            TestingServer server = new TestingServer();
            return new Zookeeper(server, new ZooKeeper(server.getConnectString(), 60_000, event -> {}));
        }

        @Override
        public List<String> options(boolean registers) {
            return List.of(
                    "--spring.cloud.zookeeper.enabled=true",
                    "--spring.cloud.zookeeper.discovery.register=" + registers,
                    "--spring.cloud.zookeeper.connect-string=" + server.getConnectString());
        }

        @Override
        public String url() {
            return "zookeeper://" + server.getConnectString();
        }

        @Override
        public int instances(String service) throws KeeperException, InterruptedException {
            String node = "/services/" + service;
            return client.exists(node, false) == null
                    ? 0
                    : client.getChildren(node, false).size();
        }

        @Override
        public void close() throws Exception {
            client.close();
            server.close();
        }
    }

    /** A real Nacos server. */
    record Nacos(NacosProcess server) implements OldRegistry {
        @Override
        public List<String> options(boolean registers) {
            return List.of(
                    "--spring.cloud.nacos.discovery.enabled=true",
                    "--spring.cloud.nacos.discovery.register-enabled=" + registers,
                    "--spring.cloud.nacos.discovery.server-addr=127.0.0.1:" + server.port());
        }

        @Override
        public String url() {
            return "nacos://127.0.0.1:" + server.port();
        }

        @Override
        public int instances(String service) {
            return server.list("serviceName=" + service).split("\"ip\"", -1).length - 1;
        }

        @Override
        public void close() {
            server.close();
        }
    }
}
