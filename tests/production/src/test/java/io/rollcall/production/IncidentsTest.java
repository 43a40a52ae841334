package io.rollcall.production;

import static io.rollcall.production.Waits.waitFor;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.testing.process.RealTime;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the YAML of docs/guides/production.md through incidents of the called service, and checks which of them page.
 * The checks of {@link ProductionTest} also apply, except that some incidents may fail calls.
 */
@Tag("slow")
class IncidentsTest {
    private static final Duration INCIDENT_DURATION = Duration.ofMinutes(1);
    private static final String UNKNOWN_TOKEN = "00000000-0000-0000-0000-0000000000aa";

    @TempDir
    private Path folder;

    @AutoClose
    private Pager pager;

    @AutoClose
    private ConsulCluster consul;

    @AutoClose
    private Fleet fleet;

    @BeforeEach
    void startServers() {
        pager = new Pager();
        consul = new ConsulCluster(folder);
        fleet = new Fleet("Incidents", consul, folder, pager::scrape);
    }

    @Test
    void pagesOnlyIfCallsFail() {
        fleet.runStep("first deployment", fleet::start, pager::awaitCalls);
        fleet.runStep("rolling replacement", fleet::replaceInstances, pager::assertNeverPaged);
        fleet.runStep("slow instances", this::slowDownInstances, pager::assertNeverPaged);
        fleet.runStep("frozen instance", () -> loseInstance(Application::freeze), pager::assertNeverPaged);
        fleet.runStep("killed instance", () -> loseInstance(Application::kill), pager::assertNeverPaged);
        fleet.runStep("status 500, and a caller without permission", this::failAllCalls, pager::awaitSilence);
    }

    private void slowDownInstances() {
        assertThat(fleet.impairInstances(200, Duration.ofSeconds(3), () -> RealTime.sleep(INCIDENT_DURATION)))
                .as("failed calls, in percent")
                .isZero();
    }

    private void loseInstance(Consumer<Application> fault) {
        assertThat(fleet.loseInstance(fault, INCIDENT_DURATION))
                .as("failed calls, in percent")
                .isLessThanOrEqualTo(5);
    }

    /** The two incidents overlap to save time. They concern different callers and different alerts. */
    private void failAllCalls() {
        Path tokenFile = TextFiles.write(folder.resolve("new-token"), UNKNOWN_TOKEN);
        Application newCaller = fleet.startCallerWithToken(tokenFile);
        waitFor("the denial of the new caller")
                .until(() -> !newCaller.isReady()
                        && newCaller.output().stream().anyMatch(line -> line.contains("The readiness probe fails")));
        Instant startTime = Instant.now();
        assertThat(newCaller.get("/orders/denied").status()).isEqualTo(500);
        pager.assertNeverPaged();

        double failedPercent =
                fleet.impairInstances(500, Duration.ZERO, () -> pager.awaitPage("RollcallCallsFailing", startTime));
        assertThat(failedPercent).as("failed calls, in percent").isGreaterThan(95);
        pager.awaitPage("RollcallLookupFailing", startTime);

        TextFiles.write(tokenFile, consul.token());
        waitFor("a call of the new caller")
                .until(() -> newCaller.get("/orders/allowed").status() == 200);
        waitFor("the readiness of the new caller").until(newCaller::isReady);
    }
}
