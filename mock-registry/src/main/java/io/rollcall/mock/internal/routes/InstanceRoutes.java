package io.rollcall.mock.internal.routes;

import io.rollcall.mock.instance.InstanceValidator;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.mock.instance.RejectedRequestException;
import io.rollcall.mock.internal.dialect.StoreAccess;
import io.rollcall.mock.internal.http.HeartbeatGroups;
import io.rollcall.mock.internal.http.JsonBody;
import io.rollcall.mock.internal.http.JsonReader;
import io.rollcall.mock.internal.http.JsonWriter;
import io.rollcall.mock.internal.http.ProblemDetail.Kind;
import io.rollcall.mock.internal.http.ProblemException;
import io.rollcall.mock.internal.http.RequestInterceptor;
import io.rollcall.mock.internal.http.RequestParameters;
import io.rollcall.mock.internal.http.Responder;
import io.rollcall.mock.internal.store.InstanceStore;
import io.rollcall.mock.internal.store.LeaseConfig;
import io.rollcall.mock.internal.store.UpdateResult;
import io.undertow.server.HttpServerExchange;
import java.util.List;

/** Serves the register, heartbeat and deregister endpoints. Immutable. */
record InstanceRoutes(
        LeaseConfig leases,
        JsonWriter writer,
        Responder responder,
        JsonBody body,
        RegistryMetrics metrics,
        RequestInterceptor interceptor,
        HeartbeatGroups groups) {
    private static final JsonReader READER = new JsonReader();

    void register(HttpServerExchange exchange) throws Exception {
        body.receive(exchange, (completeExchange, bytes) -> {
            RegistrationRequest request = READER.readRegistration(bytes);
            RegisteredInstance instance = request.instance();
            interceptor.handle(completeExchange, List.of(instance.serviceName()), instance.id(), store -> {
                RegisteredInstance registeredInstance = store.register(request);
                metrics.recordRegistration();
                responder.sendJson(completeExchange, 201, writer.lease(registeredInstance, leases));
            });
        });
    }

    void heartbeat(HttpServerExchange exchange) throws Exception {
        String service = RequestParameters.service(exchange);
        String id = RequestParameters.instanceId(exchange);
        body.receive(exchange, (completeExchange, bytes) -> {
            JsonReader.Heartbeat heartbeat = READER.readHeartbeat(bytes);
            interceptor.handle(completeExchange, List.of(service), id, store -> {
                UpdateResult result = store.heartbeat(service, id, heartbeat.status(), heartbeat.generation());
                metrics.recordHeartbeat(result);
                respond(completeExchange, result);
            });
        });
    }

    /**
     * Renews a batch of leases. If the body is empty, this method reuses the instance list that the client last sent
     * for the group.
     */
    void renewBatch(HttpServerExchange exchange) throws Exception {
        String group = InstanceValidator.id("group", RequestParameters.query(exchange, "group"));
        body.receive(exchange, (completeExchange, bytes) -> {
            List<HeartbeatGroups.Member> members = bytes.length == 0 ? groups.get(group) : READER.readHeartbeats(bytes);
            if (members == null) {
                throw new ProblemException(
                        Kind.UNKNOWN_INSTANCE,
                        "group: " + group + " is unknown or was evicted",
                        "Send the group's instances in the request body.");
            }
            List<String> services = members.stream()
                    .map(HeartbeatGroups.Member::serviceName)
                    .distinct()
                    .toList();
            List<String> ids = members.stream().map(HeartbeatGroups.Member::id).toList();
            interceptor.handleBatch(completeExchange, services, ids, store -> {
                groups.put(group, members);
                List<HeartbeatGroups.Member> rejectedMembers = members.stream()
                        .filter(member -> interceptor.mayAffect(completeExchange, member.serviceName(), member.id())
                                || !tryRenew(store, member))
                        .toList();
                if (rejectedMembers.isEmpty()) {
                    responder.sendEmpty(completeExchange, 204);
                } else {
                    responder.sendJson(completeExchange, 200, writer.rejectedRenewals(rejectedMembers));
                }
            });
        });
    }

    private boolean tryRenew(StoreAccess store, HeartbeatGroups.Member member) {
        UpdateResult result = store.heartbeat(member.serviceName(), member.id(), null, member.generation());
        metrics.recordHeartbeat(result);
        return result == UpdateResult.DONE;
    }

    void deregister(HttpServerExchange exchange) throws Exception {
        String service = RequestParameters.service(exchange);
        String id = RequestParameters.instanceId(exchange);
        long generation = generation(exchange);
        interceptor.handle(
                exchange, List.of(service), id, store -> respond(exchange, store.deregister(service, id, generation)));
    }

    private void respond(HttpServerExchange exchange, UpdateResult result) {
        switch (result) {
            case DONE -> responder.sendEmpty(exchange, 204);
            case UNKNOWN ->
                throw new ProblemException(
                        Kind.UNKNOWN_INSTANCE,
                        "instance: " + RequestParameters.instanceId(exchange) + " of "
                                + RequestParameters.service(exchange) + " is not registered, or its lease has expired",
                        "Register the instance again.");
            case OLDER_GENERATION ->
                throw new ProblemException(
                        Kind.OLDER_GENERATION,
                        "generation",
                        "older than the one that is registered",
                        "at least the registered one",
                        "A newer process owns this instance id. Stop sending requests for this id.");
        }
    }

    private static long generation(HttpServerExchange exchange) {
        String value = RequestParameters.query(exchange, "generation");
        if (value == null) {
            return InstanceStore.ANY_GENERATION;
        }
        try {
            return InstanceValidator.notNegative("generation", Long.parseLong(value));
        } catch (NumberFormatException e) {
            throw RejectedRequestException.invalid("generation", value, "a whole number, at least 0");
        }
    }
}
