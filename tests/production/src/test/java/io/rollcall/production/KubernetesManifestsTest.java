package io.rollcall.production;

import static io.rollcall.production.Waits.waitFor;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;
import static org.assertj.core.api.Assertions.within;

import io.rollcall.testing.process.RealCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Runs the manifests of examples/kubernetes with the YAML of docs/guides/production.md and the routes of
 * docs/guides/routing.md. Calls enter through the caller's Service. In every step, no call may fail and no POST may
 * arrive twice. The test drains a node, so it needs a cluster that no other test uses.
 */
@Tag("slow")
@Tag("cluster")
@ExtendWith(RealCluster.class)
class KubernetesManifestsTest {
    private static final Path LOG_FOLDER =
            Path.of("target/surefire-reports/Kubernetes").toAbsolutePath();

    private final Deployment caller = new Deployment("order-service");
    private final Deployment service = new Deployment("user-service");
    private final Deployment canary = new Deployment("user-service-canary");
    private final Traffic traffic = new Traffic();
    private final Instant startTime = Instant.now();

    @AfterEach
    void stopTrafficAndKeepLogs() {
        traffic.close();
        RealCluster.run("kubectl describe pods >%2$s/pods.txt; rm -rf '%1$s'; cp -r %2$s '%1$s'"
                .formatted(LOG_FOLDER, Deployment.FOLDER));
    }

    @Test
    void losesNoCallInRolloutCanaryRollbackAndNodeDrain() {
        runStep("first deployment", this::deployOnOneNode);
        runStep("rollout", this::rollOutWithSplit);
        runStep("canary", this::startCanary);
        runStep("rollback by deletion", canary::delete);
        runStep("rollback by weight", this::excludeRunningCanary);
        runStep("node drain", this::drainNode);
    }

    /** With all pods on one node, only the disruption budgets keep the drain from stopping them together. */
    private void deployOnOneNode() {
        RealCluster.run("kubectl cordon n2");
        service.apply(serviceYaml());
        caller.apply(callerYaml());
        service.awaitRollout();
        caller.awaitRollout();
        waitFor("the caller's Service").until(caller::isReady);
        traffic.routeTo(caller);
        waitFor("a snapshot on the caller's volume")
                .until(
                        () -> RealCluster.run("find n1/kubelet/pods/*/volumes/*/snapshots -type f"),
                        files -> files.contains("user-service"));
    }

    private void rollOutWithSplit() {
        service.apply(serviceYaml());
        caller.apply(callerYaml() + routesBelow("Add a weighted split"));
        service.awaitRollout();
        caller.awaitRollout();
    }

    private void startCanary() {
        deployCanary();

        // A split takes turns, so each of the two callers deviates by at most one of the 200 calls.
        assertThat(measureCanaryPercentage(200)).as("the canary's percentage").isCloseTo(10, within(1.0));
    }

    private void excludeRunningCanary() {
        caller.apply(callerYaml() + routesBelow("### Roll back"));
        deployCanary();
        caller.awaitRollout();

        assertThat(measureCanaryPercentage(40)).as("the canary's percentage").isZero();
    }

    private void deployCanary() {
        canary.apply(serviceYaml());
        canary.awaitRollout();
        waitFor("the canary in each caller's list")
                .untilAsserted(() -> assertThat(caller.getFromEachPod("/actuator/rollcall"))
                        .allMatch(body -> body.contains("user-service-canary-") && !body.contains("\"DOWN\"")));
    }

    private void drainNode() {
        RealCluster.run("kubectl uncordon n2; kubectl drain n1 --delete-emptydir-data --timeout=5m");
        service.awaitRollout();
        caller.awaitRollout();

        assertThat(RealCluster.run("kubectl get pods -o jsonpath={..spec.nodeName}")
                        .split(" "))
                .containsOnly("n2");
    }

    /** Pauses the traffic for each reading, so that both counts cover the same calls. */
    private double measureCanaryPercentage(int minCalls) {
        traffic.routeTo(null);
        long previousArrivals = canary.countArrivals();
        int previousCalls = traffic.callCount();
        traffic.routeTo(caller);
        traffic.awaitCalls(minCalls / 2);
        traffic.routeTo(null);
        long arrivals = canary.countArrivals() - previousArrivals;
        int calls = traffic.callCount() - previousCalls;
        traffic.routeTo(caller);
        System.out.printf("Kubernetes: the canary got %d of %d calls%n", arrivals, calls);
        return 100.0 * arrivals / calls;
    }

    private static String callerYaml() {
        return ProductionPage.applicationYaml("Kubernetes", Map.of());
    }

    /** Omits the settings that the page does not require of a service that makes no calls. */
    private static String serviceYaml() {
        return ProductionPage.applicationYaml("Kubernetes", Map.of("order-service", "user-service"))
                .replaceAll("(?m)^(  |rollcall\\.)(discovery|defaults)[.:].*\n(    .*\n)*", "");
    }

    private static String routesBelow(String text) {
        return "---\n" + RoutingPage.findYamlBelow(text);
    }

    private void runStep(String name, Runnable action) {
        try {
            action.run();
            traffic.awaitCalls(10);
            traffic.verify(List.of(service, canary));
        } catch (AssertionError | RuntimeException e) {
            fail("%s: %s%nNext: read the logs in %s".formatted(name, e.getMessage(), LOG_FOLDER), e);
        }
        Duration elapsedTime = Duration.between(startTime, Instant.now());
        System.out.printf(
                "Kubernetes, %s: passed at %d s and %d calls%n", name, elapsedTime.toSeconds(), traffic.callCount());
    }
}
