package io.rollcall.internal.probe;

import io.rollcall.internal.health.Health;
import io.rollcall.internal.lease.ProcessRegistrations;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration;
import io.rollcall.registry.internal.json.Json;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/** The HTTP status and JSON body of a probe response. */
record ProbeResponse(int status, ObjectNode json) {
    static final int OK = 200;
    static final int UNAVAILABLE = 503;

    private static final int MAX_NAMED = 100;

    static ProbeResponse of(int status, String field, boolean value) {
        return new ProbeResponse(status, Json.newObject().put(field, value));
    }

    static ProbeResponse error(int status, String error) {
        return new ProbeResponse(status, Json.newObject().put("error", error));
    }

    /**
     * Returns a 200 response if the process is ready for traffic, or a 503 response with the reason if it is not ready.
     */
    static ProbeResponse readiness(ProcessRegistrations process) {
        return process.registers() ? readiness(process.registrations()) : readiness(process.health());
    }

    private static ProbeResponse readiness(Health health) {
        ProbeResponse reply = of(health.isUp() ? OK : UNAVAILABLE, "ready", health.isUp());
        if (!health.isUp()) {
            reply.json.put("reason", health.reason());
        }
        return reply;
    }

    /**
     * Returns a 200 response if there is at least one registration and all registrations are up. A 503 response lists
     * the problems.
     */
    private static ProbeResponse readiness(List<Registration> registered) {
        List<Registration> missing =
                registered.stream().filter(one -> !one.isUp()).toList();
        boolean ready = missing.isEmpty() && !registered.isEmpty();
        ProbeResponse reply = of(ready ? OK : UNAVAILABLE, "ready", ready);
        reply.json.put("registrations", registered.size());
        if (registered.isEmpty()) {
            reply.json.put("reason", "nothing is registered");
        }
        for (Registration one : missing.subList(0, Math.min(missing.size(), MAX_NAMED))) {
            describe(one, reply.json.withArray("notReady").addObject());
        }
        return reply;
    }

    private static void describe(Registration one, ObjectNode json) {
        ServiceInstance instance = one.instance();
        json.put("service", instance.service())
                .put("id", instance.id())
                .put("state", one.state().name())
                .put("status", instance.status().name());
        String problem = one.problem();
        if (problem != null) {
            json.put("reason", problem);
        }
    }

    byte[] body() {
        return Json.write(json);
    }
}
