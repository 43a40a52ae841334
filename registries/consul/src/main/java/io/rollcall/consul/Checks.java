package io.rollcall.consul;

import io.rollcall.model.InstanceStatus;
import tools.jackson.databind.JsonNode;

/**
 * A summary of the Consul checks of an instance and its node.
 *
 * @param fails whether a check other than the lease check is critical. An unreachable node also counts as a failure,
 *     because other nodes have confirmed that it is down
 * @param expired whether the lease check is critical, which means that the agent received no heartbeat within the TTL
 * @param warns whether any check is in the warning state
 * @param maintained whether the instance or its node is in maintenance mode
 */
record Checks(boolean fails, boolean expired, boolean warns, boolean maintained) {
    private static final String NODE_MAINTENANCE = "_node_maintenance";
    private static final String SERVICE_MAINTENANCE = "_service_maintenance:";

    /**
     * Summarizes the checks. Rollcall's own status check is ignored. That check only repeats the instance status, which
     * Rollcall reads from the metadata.
     *
     * @param consulId the Consul service id of the instance
     */
    static Checks of(JsonNode checks, String consulId) {
        boolean fails = false;
        boolean expired = false;
        boolean warns = false;
        boolean maintained = false;
        for (JsonNode check : checks) {
            String id = check.path("CheckID").stringValue("");
            String status = check.path("Status").stringValue("");
            if (status.equals("critical") && !id.equals(ServiceDefinition.statusCheck(consulId))) {
                boolean maintenance = id.equals(NODE_MAINTENANCE) || id.startsWith(SERVICE_MAINTENANCE);
                boolean lease = id.equals(ServiceDefinition.leaseCheck(consulId));
                maintained |= maintenance;
                expired |= lease;
                fails |= !maintenance && !lease;
            }
            warns |= status.equals("warning");
        }
        return new Checks(fails, expired, warns, maintained);
    }

    /** Combines the check results with {@code own}, the status that the instance itself reports. */
    InstanceStatus status(InstanceStatus own) {
        if (fails || expired) {
            return InstanceStatus.DOWN;
        }
        return maintained && own == InstanceStatus.UP ? InstanceStatus.DRAINING : own;
    }

    /**
     * Returns whether an expired lease is the only reason why the instance is DOWN. {@code own} is the status that the
     * instance itself reports.
     */
    boolean suspects(InstanceStatus own) {
        return expired && !fails && !maintained && own == InstanceStatus.UP;
    }
}
