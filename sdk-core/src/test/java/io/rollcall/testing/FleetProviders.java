package io.rollcall.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rollcall.Rollcall;
import io.rollcall.event.RollcallListener;
import io.rollcall.event.WatchChangedEvent;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration;
import io.rollcall.testing.process.ChildProcess;
import io.rollcall.testing.process.RealTime;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A process with several providers, each with its own Rollcall. Each provider also watches its service. A line on
 * standard input is a command for all providers.
 */
final class FleetProviders {
    /** Metadata with characters that a URL or a form must encode. */
    static final String OWNER = "R&D + 100% \u5546\u5e97";

    /**
     * Providers change one after another, as in a rollout. All nodes share one machine, on which twelve concurrent
     * writes to Consul can exceed the registry timeout.
     */
    private static final Duration ROLLOUT_DELAY = Duration.ofSeconds(2);

    private FleetProviders() {}

    /** @param args the service, the first provider's port, and each provider's space-separated registry URLs */
    public static void main(String[] args) throws IOException {
        String service = args[0];
        int port = Integer.parseInt(args[1]);
        List<Registration> registrations = new ArrayList<>();
        for (String urls : List.of(args).subList(2, args.length)) {
            Rollcall rollcall = connect(List.of(urls.split(" ")));
            rollcall.service(service).onChange(event -> {});
            registrations.add(rollcall.register(ServiceInstance.named(service)
                    .host("10.1.0.1")
                    .port(port++)
                    .version("1.0.0")
                    .weight(50)
                    .metadata("owner", OWNER)
                    .build()));
            RealTime.sleep(ROLLOUT_DELAY);
        }
        System.out.println(ChildProcess.READY);
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String command = commands.readLine(); command != null; command = commands.readLine()) {
            for (Registration registration : registrations) {
                runCommand(command, registration);
                RealTime.sleep(ROLLOUT_DELAY);
            }
        }
    }

    private static void runCommand(String command, Registration registration) {
        switch (command) {
            case "update" ->
                registration.update(instance -> instance.version("1.1.0").weight(70));
            case "drain" -> registration.drain();
            case "resume" -> registration.setStatus(InstanceStatus.UP);
            case "stop" -> registration.closeAsync();
            default -> throw new IllegalArgumentException(command);
        }
    }

    /** Returns a client that tries the URLs in the given order, and prints a warning if its watch ends. */
    static Rollcall connect(List<String> urls) {
        return Rollcall.builder()
                .registry(urls.toArray(String[]::new))
                .randomness(() -> -1L)
                .listener(new RollcallListener() {
                    @Override
                    public void onWatchChanged(WatchChangedEvent event) {
                        if (!event.connected()) {
                            System.err.println("WARN The watch at " + urls + " ended");
                        }
                    }
                })
                .build();
    }
}
