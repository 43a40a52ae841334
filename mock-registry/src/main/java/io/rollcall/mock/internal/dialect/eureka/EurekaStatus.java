package io.rollcall.mock.internal.dialect.eureka;

import io.rollcall.mock.instance.RegisteredStatus;
import java.util.Arrays;
import java.util.function.Predicate;

/** The Eureka statuses and their Rollcall equivalents. */
enum EurekaStatus {
    UP(RegisteredStatus.UP),
    DOWN(RegisteredStatus.DOWN),
    STARTING(RegisteredStatus.STARTING),
    OUT_OF_SERVICE(RegisteredStatus.DRAINING),
    /**
     * The status for an unrecognized status string, and for UNKNOWN itself. Rollcall has no equivalent status, so
     * UNKNOWN is stored in the instance's metadata.
     */
    UNKNOWN(RegisteredStatus.DOWN);

    private final RegisteredStatus status;

    EurekaStatus(RegisteredStatus status) {
        this.status = status;
    }

    RegisteredStatus status() {
        return status;
    }

    static EurekaStatus of(String name) {
        return findFirst(candidate -> candidate.name().equalsIgnoreCase(name));
    }

    static EurekaStatus of(RegisteredStatus status) {
        return findFirst(candidate -> candidate.status == status);
    }

    private static EurekaStatus findFirst(Predicate<EurekaStatus> condition) {
        return Arrays.stream(values()).filter(condition).findFirst().orElse(UNKNOWN);
    }

    /**
     * Returns whether this status is UP or OUT_OF_SERVICE. Only an operator can switch an instance between UP and
     * OUT_OF_SERVICE.
     */
    boolean isOperatorControlled() {
        return this == UP || this == OUT_OF_SERVICE;
    }

    /**
     * Returns whether this status takes precedence over an operator's override. DOWN and STARTING take precedence,
     * because the instance cannot serve requests.
     */
    boolean ignoresOverride() {
        return this == DOWN || this == STARTING;
    }
}
