package io.rollcall.production;

import io.rollcall.testing.process.ConsulAgent;
import io.rollcall.testing.process.EurekaProcess;
import io.rollcall.testing.process.NacosProcess;
import io.rollcall.testing.process.Prerequisite;
import io.rollcall.testing.process.ServerProcess;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;

/** A real registry with its default settings. */
enum DefaultRegistry {
    CONSUL {
        @Override
        Server start() {
            ConsulAgent agent = ConsulAgent.inMemory();
            return new Server("consul://127.0.0.1:" + agent.port(), agent::close);
        }
    },
    EUREKA {
        @Override
        Server start() {
            EurekaProcess server = EurekaProcess.startWithDefaultSettings();
            return new Server("eureka://127.0.0.1:" + server.uri().getPort(), server::close);
        }
    },
    NACOS {
        @Override
        Server start() {
            NacosProcess server = NacosProcess.start(NacosProcess.Version.V3_1);
            return new Server("nacos://127.0.0.1:" + server.port(), server::close);
        }
    },
    ETCD {
        @Override
        Server start() {
            int port = ServerProcess.freePort();
            String url = "http://127.0.0.1:" + port;
            String peerUrl = "http://127.0.0.1:" + ServerProcess.freePort();
            ServerProcess process = new ServerProcess(
                    Prerequisite.program("etcd", "ROLLCALL_ETCD_DIR", "etcd-3.4", "registries/etcd/install-etcd.sh"));
            process.with("--data-dir", process.folder() + "/data", "--initial-cluster", "default=" + peerUrl)
                    .with("--listen-client-urls", url, "--advertise-client-urls", url)
                    .with("--listen-peer-urls", peerUrl, "--initial-advertise-peer-urls", peerUrl);
            return launch(process, "etcd", port);
        }
    },
    ZOOKEEPER {
        @Override
        Server start() {
            int port = ServerProcess.freePort();
            ServerProcess process = new ServerProcess(Path.of(System.getProperty("java.home"), "bin", "java"));
            Path settings = TextFiles.write(process.folder().resolve("zoo.cfg"), """
                    tickTime=2000
                    admin.enableServer=false
                    clientPortAddress=127.0.0.1
                    clientPort=%d
                    dataDir=%s
                    """.formatted(port, process.folder()));
            process.with("-XX:TieredStopAtLevel=1", "-Xmx256m", "-cp", System.getProperty("java.class.path"))
                    .with("org.apache.zookeeper.server.ZooKeeperServerMain", settings.toString());
            return launch(process, "zookeeper", port);
        }
    };

    /** A running server, and its URL without parameters. */
    record Server(String url, Runnable stopAction) implements AutoCloseable {
        @Override
        public void close() {
            stopAction.run();
        }
    }

    abstract Server start();

    private static Server launch(ServerProcess process, String scheme, int port) {
        process.launch();
        process.awaitReady(() -> {
            new Socket(InetAddress.getLoopbackAddress(), port).close();
            return true;
        });
        return new Server(scheme + "://127.0.0.1:" + port, process::close);
    }
}
