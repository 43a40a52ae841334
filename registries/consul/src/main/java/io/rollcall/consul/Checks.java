package io.rollcall.consul;

import io.rollcall.model.InstanceStatus;
import tools.jackson.databind.JsonNode;

/**
 * A summary of the Consul checks of an instance and its node.
 *
 * @param failing whether a check other than the lease check is critical. An unreachable node also counts as a failure,
 *     because other nodes have confirmed that it is down
 * @param expired whether the lease check is critical, which means that the agent received no heartbeat within the TTL
 * @param warning whether any check is in the warning state
 * @param inMaintenance whether the instance or its node is in maintenance mode
 */
record Checks(boolean failing, boolean expired, boolean warning, boolean inMaintenance) {
    private static final String NODE_MAINTENANCE = "_node_maintenance";
    private static final String SERVICE_MAINTENANCE = "_service_maintenance:";

    /**
     * Summarizes the checks. Rollcall's own status check is ignored. That check only repeats the instance status, which
     * Rollcall reads from the metadata.
     *
     * @param consulId the Consul service id of the instance
     */
    static Checks of(JsonNode checks, String consulId) {
        boolean failing = false;
        boolean expired = false;
        boolean warning = false;
        boolean inMaintenance = false;
        for (JsonNode check : checks) {
            String id = check.path("CheckID").stringValue("");
            String status = check.path("Status").stringValue("");
            if (status.equals("critical") && !id.equals(ServiceDefinition.statusCheck(consulId))) {
                boolean maintenance = id.equals(NODE_MAINTENANCE) || id.startsWith(SERVICE_MAINTENANCE);
                boolean lease = id.equals(ServiceDefinition.leaseCheck(consulId));
                inMaintenance |= maintenance;
                expired |= lease;
                failing |= !maintenance && !lease;
            }
            warning |= status.equals("warning");
        }
        return new Checks(failing, expired, warning, inMaintenance);
    }

    /** Combines the check results with {@code reportedStatus}, the status that the instance itself reports. */
    InstanceStatus status(InstanceStatus reportedStatus) {
        if (failing || expired) {
            return InstanceStatus.DOWN;
        }
        return inMaintenance && reportedStatus == InstanceStatus.UP ? InstanceStatus.DRAINING : reportedStatus;
    }

    /**
     * Returns whether an expired lease is the only reason why the instance is DOWN. {@code reportedStatus} is the
     * status that the instance itself reports.
     */
    boolean isSuspect(InstanceStatus reportedStatus) {
        return expired && !failing && !inMaintenance && reportedStatus == InstanceStatus.UP;
    }
}
