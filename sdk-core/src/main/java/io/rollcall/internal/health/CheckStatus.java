package io.rollcall.internal.health;

import io.rollcall.health.HealthCheck.Result;
import io.rollcall.model.InstanceStatus;

/**
 * Derives the status of a health check from its results. The first result takes effect immediately. Later status
 * changes require the configured number of consecutive results, as in HAProxy and Consul. This class is not
 * thread-safe, and is guarded by its {@link PeriodicCheck}.
 */
final class CheckStatus {
    private final HealthConfig config;
    private InstanceStatus status = InstanceStatus.STARTING;
    private String reason = "no result yet";
    private int opposingResults;

    CheckStatus(HealthConfig config) {
        this.config = config;
    }

    void recordResult(Result result) {
        boolean isFirst = status == InstanceStatus.STARTING;
        boolean agrees = result.isUp() == (status == InstanceStatus.UP);
        opposingResults = agrees ? 0 : opposingResults + 1;
        if (isFirst || opposingResults >= (result.isUp() ? config.rise() : config.fall())) {
            status = result.isUp() ? InstanceStatus.UP : InstanceStatus.DOWN;
            opposingResults = 0;
        }
        if (!result.isUp() && status == InstanceStatus.DOWN) {
            reason = result.reason();
        }
    }

    InstanceStatus status() {
        return status;
    }

    /** Returns the reason why the check is not up. */
    String reason() {
        return reason;
    }
}
