package io.rollcall.production;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Runs the YAML of docs/guides/production.md in real processes. In every step, no call may fail, no POST may arrive
 * twice, the caller must be ready, and every call must carry its trace header.
 */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
class ProductionTest {
    @TempDir
    private Path folder;

    /** The page lists only the local agent, so no other URL could replace a URL that rejects requests. */
    @Test
    void losesNoCallWithConsul() {
        try (ConsulCluster consul = new ConsulCluster(folder);
                Fleet fleet = new Fleet(consul, folder)) {
            deploy(fleet);
            fleet.runStep("rotated token", consul::rotateToken, fleet::propagateChange);
            loseNode(consul, fleet);
            loseRegistry(consul, fleet);
        }
    }

    @Test
    void losesNoCallWithEureka() {
        try (EurekaPeers eureka = new EurekaPeers(folder);
                Fleet fleet = new Fleet(eureka, folder)) {
            deploy(fleet);
            fleet.runStep("rotated account", () -> eureka.rotateAccount(fleet::redeployAll), fleet::propagateChange);
            loseNode(eureka, fleet);
            fleet.runStep("rejecting URL", eureka::rejectAtOneUrl, fleet::propagateChange);
            loseRegistry(eureka, fleet);
        }
    }

    /** The mock registry has one fixed password, so this test rotates no credentials. */
    @Test
    void losesNoCallWithNacos() {
        try (EmulatedNacos nacos = new EmulatedNacos(folder);
                Fleet fleet = new Fleet(nacos, folder)) {
            deploy(fleet);
            loseNode(nacos, fleet);
            fleet.runStep("rejecting URL", nacos::rejectAtOneUrl, fleet::propagateChange);
            // A watch that stayed at the rejecting URL would see this replacement too late.
            fleet.runStep("rolling replacement with a rejecting URL", fleet::replaceInstances);
            loseRegistry(nacos, fleet);
        }
    }

    private static void deploy(Fleet fleet) {
        fleet.runStep("first deployment", fleet::start);
        fleet.runStep("rolling replacement", fleet::replaceInstances);
    }

    private static void loseNode(Registry registry, Fleet fleet) {
        fleet.runStep("lost node", registry::loseNode, fleet::propagateChange, registry::restoreNode);
    }

    private static void loseRegistry(Registry registry, Fleet fleet) {
        fleet.runStep("stopped registry", registry::stop, fleet::awaitOutage);
        fleet.runStep("restarted caller", fleet::restartCaller);
        fleet.runStep("empty registry", registry::startEmpty, fleet::awaitRecovery);
    }
}
