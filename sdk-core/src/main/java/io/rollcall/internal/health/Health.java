package io.rollcall.internal.health;

import io.rollcall.model.InstanceStatus;

/**
 * The combined result of several health checks.
 *
 * @param status DOWN if any check is down, otherwise STARTING until every check has a result, and otherwise UP
 * @param reason the names and reasons of the checks that are not up, or an empty string if all checks are up
 * @param checked whether any check is configured
 */
public record Health(InstanceStatus status, String reason, boolean checked) {
    /** The result when no checks are configured, which counts as UP. */
    public static final Health UNCHECKED = new Health(InstanceStatus.UP, "", false);

    /** Returns a result that is based on at least one check. */
    public static Health of(InstanceStatus status, String reason) {
        return new Health(status, reason, true);
    }

    /** Returns whether the status is UP. */
    public boolean isUp() {
        return status == InstanceStatus.UP;
    }

    /** Returns the worse of this result and {@code other}. If both have the same status, their reasons are joined. */
    public Health and(Health other) {
        if (!checked || !other.checked) {
            return checked ? this : other;
        }
        if (status == other.status) {
            return isUp() ? this : of(status, reason + "; " + other.reason);
        }
        return severity() > other.severity() ? this : other;
    }

    private int severity() {
        return switch (status) {
            case UP -> 0;
            case STARTING, DRAINING -> 1;
            case DOWN -> 2;
        };
    }
}
