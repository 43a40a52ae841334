package io.rollcall.benchmarks.measure;

import io.rollcall.benchmarks.machine.TemporaryFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs Spring Cloud's Eureka server, instances of user-service, and gateways that call those instances. Each
 * application is a separate process with default settings. This class is not thread-safe.
 */
final class EurekaEstate implements AutoCloseable {
    private static final String EUREKA_JAR = "registries/eureka/test-server/target/app.jar";

    /** The discovery client that a gateway uses. */
    enum Client {
        EUREKA("Eureka's client", "--rollcall.enabled=false"),
        EUREKA_AND_RETRIES(
                "Eureka's client and Retry filter",
                "--rollcall.enabled=false",
                "--spring.cloud.gateway.server.webflux.default-filters=Retry"),
        ROLLCALL("Rollcall", "--eureka.client.enabled=false");

        final String label;
        private final List<String> options;

        Client(String label, String... options) {
            this.label = label;
            this.options = List.of(options);
        }
    }

    private final TemporaryFolder folder;
    private final List<SpringProcess> processes = new ArrayList<>();
    private final int eurekaPort;

    EurekaEstate() throws IOException, InterruptedException {
        this.folder = TemporaryFolder.create("rollcall-estate");
        // The server application is tuned for fast tests, so restore Eureka's default settings.
        this.eurekaPort = start(
                        EUREKA_JAR,
                        "--server.port=0",
                        "--eureka.server.enable-self-preservation=true",
                        "--eureka.server.eviction-interval-timer-in-ms=60000",
                        "--eureka.server.use-read-only-response-cache=true",
                        "--eureka.server.response-cache-update-interval-ms=30000")
                .awaitPort();
    }

    /** Returns the port of the Eureka server. */
    int eurekaPort() {
        return eurekaPort;
    }

    /**
     * Starts an instance of user-service. The instance registers through the Eureka client, and responds to requests
     * with its name.
     */
    SpringProcess startInstance(String name, int port) throws IOException {
        Path root = folder.path().resolve(name);
        Files.writeString(Files.createDirectories(root.resolve("users")).resolve("7"), name);
        return start(
                SpringProcess.GATEWAY_JAR,
                "--spring.cloud.gateway.server.webflux.enabled=false", // The instance only serves static files.
                "--server.port=" + port,
                "--spring.application.name=user-service",
                "--spring.web.resources.static-locations=" + root.toUri(),
                "--eureka.instance.instance-id=" + name,
                "--eureka.instance.hostname=127.0.0.1",
                "--rollcall.enabled=false");
    }

    /** Starts a gateway that forwards {@code /users/…} to user-service. */
    SpringProcess startGateway(Client client) throws IOException {
        List<String> options = new ArrayList<>(client.options);
        options.add("--rollcall.registry=eureka://127.0.0.1:" + eurekaPort);
        return start(SpringProcess.GATEWAY_JAR, options.toArray(String[]::new));
    }

    private SpringProcess start(String jar, String... options) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(options));
        arguments.add("--eureka.client.service-url.defaultZone=http://127.0.0.1:" + eurekaPort + "/eureka/");
        SpringProcess process = SpringProcess.start(folder.path(), jar, arguments);
        processes.add(process);
        return process;
    }

    @Override
    public void close() throws IOException {
        processes.forEach(SpringProcess::close);
        folder.close();
    }
}
