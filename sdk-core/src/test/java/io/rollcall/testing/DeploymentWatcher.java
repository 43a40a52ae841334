package io.rollcall.testing;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.DiscoveredService;
import io.rollcall.Rollcall;
import io.rollcall.RollcallBuilder;
import io.rollcall.model.ServiceInstance;
import io.rollcall.testing.process.MeasuredProcess;
import io.rollcall.testing.process.RealTime;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** A caller in a {@link MeasuredProcess}, which watches a service grow by one instance at a time. */
final class DeploymentWatcher {
    static final int INITIAL_SIZE = 185;
    static final int FINAL_SIZE = 210;

    private static final String SERVICE = "users";
    private static final int SIZE_AFTER_WARM_UP = 190;
    /** Longer than the interval between two writes, so that each change gets its own snapshot file. */
    private static final Duration CHANGE_INTERVAL = Duration.ofMillis(1_200);

    private DeploymentWatcher() {}

    /** Takes the registry's URL, and optionally a folder. With a folder, the caller has the production settings. */
    public static void main(String[] args) throws IOException {
        RollcallBuilder builder = LongTimeouts.builder(URI.create(args[0]));
        Path directory = args.length > 1 ? Files.createTempDirectory(Path.of(args[1]), "snapshots") : null;
        if (directory != null) {
            builder.allowedNetworks("10.0.0.0/8").snapshotDirectory(directory);
        }
        try (Rollcall rollcall = builder.build()) {
            DiscoveredService service = rollcall.service(SERVICE);
            awaitSizes(service, INITIAL_SIZE, SIZE_AFTER_WARM_UP);
            MeasuredProcess.printCost(FINAL_SIZE - SIZE_AFTER_WARM_UP, () -> {
                awaitSizes(service, SIZE_AFTER_WARM_UP + 1, FINAL_SIZE);
                if (directory != null) {
                    assertThat(directory.resolve("rollcall-users.json"))
                            .content()
                            .contains(instance(FINAL_SIZE).id());
                }
            });
        }
    }

    private static void awaitSizes(DiscoveredService service, int firstSize, int lastSize) {
        for (int size = firstSize; size <= lastSize; size++) {
            service.awaitInstances(size, AWAIT_TIMEOUT);
            RealTime.sleep(CHANGE_INTERVAL);
            System.out.println(progressLine(size));
        }
    }

    /** Returns the line with which the caller asks for the next change. */
    static String progressLine(int size) {
        return size + " instances";
    }

    static ServiceInstance instance(int number) {
        return ServiceInstance.named(SERVICE)
                .id(SERVICE + "-" + number)
                .host("10.0.0." + number)
                .port(8080)
                .generation(1_700_000_000_000L + number)
                .version("1.0.0")
                .env("prod")
                .zone("eu-1a")
                .build();
    }
}
