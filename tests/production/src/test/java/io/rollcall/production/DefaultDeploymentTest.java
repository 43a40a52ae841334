package io.rollcall.production;

import static io.rollcall.production.Waits.waitFor;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.testing.process.RealCluster;
import io.rollcall.testing.process.RealTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.node.ObjectNode;

/**
 * Replaces a service's only instance, and then three instances, in applications that set nothing but the registry's
 * URL. The platform stops an instance as soon as its successor is ready, and kills it after 10 s. No call may fail, and
 * no POST may arrive twice.
 */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
class DefaultDeploymentTest {
    private static final Duration GRACE_PERIOD = Duration.ofSeconds(10);
    /** Eureka renews its cache at each multiple of this time since the epoch. */
    private static final int EUREKA_CYCLE_SECONDS = 30;
    /** Only one test starts JVMs at a time, so that the running processes get enough CPU time. */
    private static final Lock STARTUP_LOCK = new ReentrantLock(true);

    private final Traffic traffic = new Traffic();
    private final List<Application> applications = new ArrayList<>();

    @AfterEach
    void stop() {
        traffic.close();
        applications.forEach(Application::close);
    }

    @ParameterizedTest
    @EnumSource
    void losesNoCall(DefaultRegistry registry) {
        try (DefaultRegistry.Server server = registry.start()) {
            List<Application> instances = launch(registry, server, Fleet.SERVICE, 1);
            instances.get(0).finishStartup();
            Application caller = launch(registry, server, Fleet.CALLER, 1).get(0);
            caller.finishStartup();
            startTraffic(caller);

            for (int second : registry == DefaultRegistry.EUREKA ? List.of(1, 15, 28) : List.of(-1)) {
                List<Application> successors = launch(registry, server, Fleet.SERVICE, 1);
                awaitSecondOfEurekaCycle(second);
                instances = replace(instances, successors);
            }
            List<Application> additions = launch(registry, server, Fleet.SERVICE, 2);
            additions.parallelStream().forEach(Application::finishStartup);
            replace(
                    List.of(instances.get(0), additions.get(0), additions.get(1)),
                    launch(registry, server, Fleet.SERVICE, 3));
            System.out.printf("%s: none of %d calls failed%n", registry, traffic.callCount());
        }
    }

    /**
     * Eureka's cache hides the successor for most of the drain, which must not move calls to the rolled-back version.
     */
    @Test
    void longDrainCoversPlatformThatWaitsOnlyForPort() {
        DefaultRegistry registry = DefaultRegistry.EUREKA;
        String stable = "rollcall.drain-delay: 40s\nrollcall.instance.version: 1.0.0\n";
        String rollback = """
                rollcall.services.%s.routes:
                  - split: [{weight: 100, to: {version: 1.x}}, {weight: 0, to: {version: 2.x}}]
                """.formatted(Fleet.SERVICE);
        try (DefaultRegistry.Server server = registry.start()) {
            Application oldInstance = launch(server, Fleet.SERVICE, stable);
            Application rolledBack = launch(server, Fleet.SERVICE, "rollcall.instance.version: 2.0.0\n");
            Application caller = launch(server, Fleet.CALLER, rollback);
            Stream.of(oldInstance, rolledBack).parallel().forEach(Application::finishStartup);
            caller.finishStartup();
            startTraffic(caller);
            Application successor = launch(server, Fleet.SERVICE, stable);
            awaitSecondOfEurekaCycle(8);

            successor.continueStartup();
            oldInstance.stopWithin(Duration.ofSeconds(50));

            traffic.awaitCalls(20);
            traffic.verify(applications);
            assertThat(traffic.findArrivalsByUser(List.of(rolledBack), List.of()))
                    .isEmpty();
            System.out.printf("EUREKA with a drain of 40 s: none of %d calls failed%n", traffic.callCount());
        }
    }

    /** The pods have the example's probes, but no preStop hook. */
    @Test
    @Tag("cluster")
    @ExtendWith(RealCluster.class)
    void losesNoCallWithKubernetes() {
        String yaml = "rollcall.registry: \"kubernetes:\"\n";
        Deployment caller = new Deployment(Fleet.CALLER);
        Deployment service = new Deployment(Fleet.SERVICE);
        service.apply(yaml, spec -> useDefaults(spec, 1));
        caller.apply(yaml, spec -> useDefaults(spec, 1));
        service.awaitRollout();
        caller.awaitRollout();
        startTraffic(caller);

        for (int replicas : List.of(1, 3)) {
            RealCluster.run("kubectl scale --replicas=" + replicas + " deployment/" + Fleet.SERVICE);
            service.awaitRollout();
            service.apply(yaml, spec -> useDefaults(spec, replicas));
            service.awaitRollout();
            traffic.awaitCalls(20);
            traffic.verify(List.of(service));
        }
        System.out.printf("KUBERNETES: none of %d calls failed%n", traffic.callCount());
    }

    private static void useDefaults(ObjectNode deploymentSpec, int replicas) {
        deploymentSpec.put("replicas", replicas);
        ObjectNode pod = deploymentSpec.withObject("/template/spec");
        pod.put("terminationGracePeriodSeconds", GRACE_PERIOD.toSeconds());
        pod.withObject("/containers/0").remove("lifecycle");
    }

    private void startTraffic(Workload caller) {
        waitFor("the first call").until(() -> caller.get("/orders/warm-up").status() == 200);
        traffic.routeTo(caller);
        traffic.addSenders();
        traffic.awaitCalls(20);
    }

    private List<Application> replace(List<Application> oldInstances, List<Application> successors) {
        for (int i = 0; i < successors.size(); i++) {
            successors.get(i).finishStartup();
            oldInstances.get(i).stopWithin(GRACE_PERIOD);
        }
        traffic.awaitCalls(20);
        traffic.verify(applications);
        assertThat(successors).allMatch(Workload::isReady);
        return successors;
    }

    /** Does nothing for a negative second. */
    private static void awaitSecondOfEurekaCycle(int second) {
        if (second >= 0) {
            long millis = Math.floorMod(second * 1_000L - System.currentTimeMillis(), EUREKA_CYCLE_SECONDS * 1_000L);
            RealTime.sleep(Duration.ofMillis(millis));
        }
    }

    private List<Application> launch(
            DefaultRegistry registry, DefaultRegistry.Server server, String service, int count) {
        return launch("Default-" + registry, server, service, "", count);
    }

    private Application launch(DefaultRegistry.Server server, String service, String settings) {
        return launch("LongDrain", server, service, settings, 1).getFirst();
    }

    /** The host is set only because the servers of a test listen on loopback. */
    private List<Application> launch(
            String logFolder, DefaultRegistry.Server server, String service, String settings, int count) {
        String yaml = "rollcall.registry: " + server.url() + "\nrollcall.instance.host: 127.0.0.1\n" + settings;
        Path logs = Path.of("target/surefire-reports", logFolder).toAbsolutePath();
        STARTUP_LOCK.lock();
        try {
            List<Application> newApplications = IntStream.range(0, count)
                    .mapToObj(
                            i -> new Application(service, yaml, logs.resolve(applications.size() + i + "-" + service)))
                    .toList();
            applications.addAll(newApplications);
            newApplications.forEach(Application::awaitWarmUp);
            return newApplications;
        } finally {
            STARTUP_LOCK.unlock();
        }
    }
}
