package io.rollcall.mock.internal.dialect.consul;

import io.rollcall.mock.internal.dialect.DialectJson;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/** The only node in the emulated Consul datacenter. */
final class ConsulNode {
    static final String NAME = "rollcall";
    static final String DATACENTER = "dc1";
    static final String ADDRESS = "127.0.0.1";
    private static final String ID = "00000000-0000-0000-0000-000000000001";

    private ConsulNode() {}

    static ObjectNode json() {
        ObjectNode json = DialectJson.object()
                .put("ID", ID)
                .put("Node", NAME)
                .put("Address", ADDRESS)
                .put("Datacenter", DATACENTER);
        json.putObject("TaggedAddresses").put("lan", ADDRESS).put("wan", ADDRESS);
        json.putObject("Meta");
        return json.put("CreateIndex", 1).put("ModifyIndex", 1);
    }

    /** Returns the node's Serf health check, which always passes. */
    static ObjectNode check() {
        return new Check("serfHealth", "Serf Health Status", Check.PASSING, "", "Agent alive and reachable", "", 0, 0)
                .toJson("", "", List.of(), 1);
    }
}
