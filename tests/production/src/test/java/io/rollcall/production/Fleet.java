package io.rollcall.production;

import static io.rollcall.production.Waits.waitFor;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.rollcall.testing.process.RealTime;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** A caller and two instances under traffic, all configured from the page. Not thread-safe. */
final class Fleet implements AutoCloseable {
    static final String CALLER = "order-service";
    static final String SERVICE = "user-service";
    private static final int CALLS_AFTER_STEP = 10;
    private static final Duration NORMAL_DELAY = Duration.ofMillis(100);

    /** Only one fleet starts JVMs at a time, so that the running processes get enough CPU time for their timeouts. */
    private static final Lock STARTUP_LOCK = new ReentrantLock(true);

    private final String name;
    private final Registry registry;
    private final BiConsumer<String, Application> startupListener;
    private final Path snapshotFolder;
    private final Path logFolder;
    private final Instant startTime = Instant.now();
    private final Traffic traffic = new Traffic();
    private final List<Application> startedApplications = new ArrayList<>();
    private final Map<String, String> yamlByService = new HashMap<>();
    private List<Application> instances = List.of();
    private @Nullable Application caller;
    private int markerCount;

    Fleet(Registry registry, Path snapshotFolder) {
        this(registry.name(), registry, snapshotFolder, (service, application) -> {});
    }

    /**
     * Creates a fleet without starting it.
     *
     * @param name the name in messages and of the log folder
     * @param startupListener gets each new process and its service
     */
    Fleet(String name, Registry registry, Path snapshotFolder, BiConsumer<String, Application> startupListener) {
        this.name = name;
        this.registry = registry;
        this.startupListener = startupListener;
        this.snapshotFolder = snapshotFolder;
        this.logFolder = Path.of("target/surefire-reports", name).toAbsolutePath();
    }

    /** Runs the actions in order, lets the traffic continue for a moment, and checks all calls. */
    void runStep(String step, Runnable... actions) {
        try {
            List.of(actions).forEach(Runnable::run);
            traffic.awaitCalls(CALLS_AFTER_STEP);
            traffic.verify(startedApplications);
        } catch (AssertionError | RuntimeException e) {
            fail("%s, %s: %s%nNext: read the logs in %s".formatted(name, step, e.getMessage(), logFolder), e);
        }
        long elapsedSeconds = Duration.between(startTime, Instant.now()).toSeconds();
        System.out.printf("%s, %s: passed at %d s and %d calls%n", name, step, elapsedSeconds, traffic.callCount());
    }

    /** Appends a YAML document to the configuration of the processes of {@code service} that start later. */
    void configure(String service, String yaml) {
        yamlByService.put(service, "---\n" + yaml + "\n");
    }

    void start() {
        startAll();
        assertThat(caller().get("/actuator/prometheus").body())
                .as("the meters of the page's alerts")
                .contains("rollcall_registration_registered", "rollcall_discovery_snapshot_age_seconds");
        awaitListed(instances, "/status", "UP");
        traffic.routeTo(caller);
    }

    private void startAll() {
        List<Application> applications = launch(SERVICE, SERVICE, CALLER);
        applications.forEach(Application::finishStartup);
        applications.forEach(Application::awaitRegistration);
        instances = applications.subList(0, 2);
        caller = applications.get(2);
    }

    /**
     * Stops each instance as soon as its successor is ready. The successors become ready just after the caller has seen
     * them as STARTING. That is the worst moment, because the registry's cache and the caller's list were just renewed.
     */
    void replaceInstances() {
        List<Application> oldInstances = instances;
        instances = launch(SERVICE, SERVICE);
        awaitListed(instances, "/status", "STARTING");
        for (int i = 0; i < instances.size(); i++) {
            instances.get(i).finishStartup();
            instances.get(i).awaitRegistration();
            oldInstances.get(i).terminate();
        }
        oldInstances.forEach(Application::awaitExit);
        awaitListed(instances, "/status", "UP");
    }

    /** Replaces all instances with one, which shares the traffic with them before they stop. */
    void replaceInstancesWithOne() {
        List<Application> oldInstances = instances;
        Application successor = launch(SERVICE).get(0);
        successor.finishStartup();
        instances = List.of(successor);
        awaitListed(instances, "/status", "UP");
        traffic.awaitCalls(CALLS_AFTER_STEP);
        stopInstances(oldInstances);
    }

    /** Moves the traffic to a new caller, and stops the old caller. */
    void replaceCaller() {
        Application oldCaller = caller();
        caller = launch(CALLER).get(0);
        caller.finishStartup();
        traffic.routeTo(caller);
        oldCaller.kill(); // The old caller has no calls left, so a drain would only take time.
    }

    /** Adds an instance that responds with {@code status}. */
    Application addInstance(int status) {
        Application instance = launch(SERVICE).get(0);
        instance.setResponses(status, NORMAL_DELAY);
        instance.finishStartup();
        instances = Stream.concat(instances.stream(), Stream.of(instance)).toList();
        awaitListed(instances, "/status", "UP");
        return instance;
    }

    void stopInstances(List<Application> oldInstances) {
        instances = instances.stream()
                .filter(instance -> !oldInstances.contains(instance))
                .toList();
        oldInstances.forEach(Application::terminate);
        oldInstances.forEach(Application::awaitExit);
    }

    /** Applies {@code fault} to one instance, and then replaces it. Returns the percentage of failed calls. */
    double loseInstance(Consumer<Application> fault, Duration duration) {
        Application lostInstance = instances.get(0);
        double failedPercent = traffic.measureFailures(() -> {
            fault.accept(lostInstance);
            RealTime.sleep(duration);
            lostInstance.kill();
        });
        Application successor = launch(SERVICE).get(0);
        successor.finishStartup();
        instances = List.of(instances.get(1), successor);
        awaitListed(instances, "/status", "UP");
        return failedPercent;
    }

    /** Changes the responses of all instances while {@code action} runs. Returns the percentage of failed calls. */
    double impairInstances(int status, Duration delay, Runnable action) {
        return traffic.measureFailures(() -> {
            instances.forEach(instance -> instance.setResponses(status, delay));
            action.run();
            instances.forEach(instance -> instance.setResponses(200, NORMAL_DELAY));
        });
    }

    /** Starts another caller, which has no stored lists and gets no traffic. It may not be ready. */
    Application startCallerWithToken(Path tokenFile) {
        String overrides = """
                ---
                rollcall.token-file: %s
                rollcall.discovery.snapshot-directory: %s
                """.formatted(tokenFile, snapshotFolder.resolve("new-caller"));
        Application application = launchWith(overrides, CALLER).get(0);
        application.continueStartup();
        return application;
    }

    /** Replaces all processes, which gives them the registry's current credentials. */
    void redeployAll() {
        List<Application> oldApplications = runningApplications();
        startAll();
        traffic.routeTo(caller);
        oldApplications.forEach(Application::terminate);
        oldApplications.forEach(Application::awaitExit);
    }

    /** The new process gets traffic as soon as its readiness probe succeeds. */
    void restartCaller() {
        traffic.routeTo(null);
        caller().terminate();
        caller().awaitExit();
        caller = launch(CALLER).get(0);
        caller.finishStartup();
        traffic.routeTo(caller);
    }

    /** Shows that the instances can write and the caller can read. Calls alone would succeed with a stale list. */
    void propagateChange() {
        String marker = String.valueOf(++markerCount);
        instances.forEach(instance -> instance.publishMarker(marker));
        awaitListed(instances, "/metadata/marker", marker);
        awaitRecovery();
    }

    void awaitOutage() {
        waitFor("a failed heartbeat of the caller").until(() -> !caller().reachesRegistry());
    }

    /** Waits until all processes are registered, and the caller's list comes only from the registry. */
    void awaitRecovery() {
        waitFor("all registrations").until(() -> runningApplications().stream().allMatch(Application::reachesRegistry));
        waitFor("a list from the registry")
                .until(
                        caller()::discoveredService,
                        service -> !service.path("source").asString().equals("DISK") && !service.has("retained"));
        awaitListed(instances, "/status", "UP");
    }

    /** Waits until the caller lists each application with {@code value} at the JSON pointer. */
    private void awaitListed(List<Application> applications, String pointer, String value) {
        List<Integer> ports = applications.stream().map(Application::port).toList();
        waitFor("instances with " + pointer + " " + value).untilAsserted(() -> {
            JsonNode entries = caller().discoveredService().path("instances");
            assertThat(entries.valueStream())
                    .as("%s", entries)
                    .filteredOn(entry -> entry.at(pointer).asString("").equals(value))
                    .map(entry -> entry.path("port").asInt())
                    .containsAll(ports);
        });
    }

    private List<Application> launch(String... services) {
        return launchWith("", services);
    }

    private List<Application> launchWith(String additionalYaml, String... services) {
        STARTUP_LOCK.lock();
        try {
            List<Application> applications = Stream.of(services)
                    .map(service -> startProcess(service, additionalYaml))
                    .toList();
            applications.forEach(Application::awaitWarmUp);
            return applications;
        } finally {
            STARTUP_LOCK.unlock();
        }
    }

    private Application startProcess(String service, String additionalYaml) {
        Map<String, String> replacements = new HashMap<>(registry.replacements(service.equals(CALLER)));
        replacements.put("10.0.0.0/8", "127.0.0.1/32");
        replacements.put(
                "/var/lib/order-service", snapshotFolder.resolve(service).toString());
        String yaml = ProductionPage.applicationYaml(registry.name(), replacements)
                + yamlByService.getOrDefault(service, "")
                + additionalYaml;
        Path folder = logFolder.resolve(startedApplications.size() + "-" + service);
        Application application = new Application(service, yaml, folder);
        startedApplications.add(application);
        startupListener.accept(service, application);
        return application;
    }

    private List<Application> runningApplications() {
        return List.of(instances.get(0), instances.get(1), caller());
    }

    List<Application> instances() {
        return instances;
    }

    Traffic traffic() {
        return traffic;
    }

    Application caller() {
        return Objects.requireNonNull(caller, "The fleet has not started");
    }

    @Override
    public void close() {
        traffic.close();
        startedApplications.forEach(Application::close);
    }
}
