package io.rollcall.mock.internal.dialect.nacos;

import static io.rollcall.mock.request.Operation.DEREGISTER;
import static io.rollcall.mock.request.Operation.HEARTBEAT;
import static io.rollcall.mock.request.Operation.INSTANCES;
import static io.rollcall.mock.request.Operation.REGISTER;
import static io.rollcall.mock.request.Operation.SERVICES;

import io.rollcall.mock.clock.RegistryClock;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegisteredService;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.mock.internal.dialect.Action;
import io.rollcall.mock.internal.dialect.Dialect;
import io.rollcall.mock.internal.dialect.DialectJson;
import io.rollcall.mock.internal.dialect.DialectRoute;
import io.rollcall.mock.internal.dialect.Reply;
import io.rollcall.mock.internal.dialect.StoreAccess;
import io.rollcall.mock.internal.store.InstanceStore;
import io.rollcall.mock.internal.store.Snapshot;
import io.rollcall.mock.internal.store.UpdateResult;
import io.rollcall.mock.request.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * Emulates the Nacos naming API over HTTP, for Nacos 1.x clients and plain HTTP clients. Nacos 2.0 and later clients
 * use gRPC, which is not supported. Thread-safe.
 *
 * @param store the registered instances
 * @param clock the registry's clock
 */
public record NacosDialect(InstanceStore store, RegistryClock clock) implements Dialect {
    private static final int BEAT_OK = 10_200;
    private static final int BEAT_UNKNOWN = 20_404;
    private static final int NOT_FOUND = 20_004;
    private static final int HEARTBEAT_UNKNOWN = 21_003;
    /**
     * The polling interval for clients, in milliseconds. The interval is short because the mock registry does not push
     * changes to Nacos clients.
     */
    private static final int CACHE_MILLIS = 1_000;

    private static final int MAX_PAGE_PARAMETER = 10_000;

    @Override
    public String name() {
        return "Nacos";
    }

    @Override
    public List<String> roots() {
        return List.of("/nacos");
    }

    @Override
    public List<DialectRoute> routes() {
        String v1Path = "/nacos/v1/ns/instance";
        String v2Path = "/nacos/v2/ns/instance";
        String v3Path = "/nacos/v3/client/ns/instance";
        return List.of(
                route("POST", v1Path, REGISTER, parameters -> register(parameters, Reply.text(200, "ok"))),
                route("PUT", v1Path, REGISTER, parameters -> register(parameters, Reply.text(200, "ok"))),
                route("DELETE", v1Path, DEREGISTER, parameters -> deregister(parameters, Reply.text(200, "ok"))),
                route("PUT", v1Path + "/beat", HEARTBEAT, parameters -> handleHeartbeat(parameters, false)),
                route("GET", v1Path, INSTANCES, parameters -> getInstance(parameters, false)),
                route("GET", v1Path + "/list", INSTANCES, parameters -> listInstances(parameters, false)),
                route("GET", "/nacos/v1/ns/service/list", SERVICES, parameters -> listServices(parameters, false)),
                route("GET", "/nacos/v1/ns/operator/metrics", SERVICES, parameters -> Action.ofAll(this::metrics)),
                route("POST", "/nacos/v1/auth/users/login", SERVICES, NacosDialect::login),
                route("POST", "/nacos/v1/auth/login", SERVICES, NacosDialect::login),
                route("POST", v2Path, REGISTER, parameters -> register(parameters, ok())),
                route("PUT", v2Path, REGISTER, parameters -> register(parameters, ok())),
                route("DELETE", v2Path, DEREGISTER, parameters -> deregister(parameters, ok())),
                route("PUT", v2Path + "/beat", HEARTBEAT, parameters -> handleHeartbeat(parameters, true)),
                route("GET", v2Path, INSTANCES, parameters -> getInstance(parameters, true)),
                route("GET", v2Path + "/list", INSTANCES, parameters -> listInstances(parameters, true)),
                route("GET", "/nacos/v2/ns/service/list", SERVICES, parameters -> listServices(parameters, true)),
                route("POST", v3Path, REGISTER, this::registerOrRenew),
                route("DELETE", v3Path, DEREGISTER, parameters -> deregister(parameters, ok())),
                route("GET", v3Path + "/list", INSTANCES, this::listInstancesV3),
                route("POST", "/nacos/v3/auth/user/login", SERVICES, NacosDialect::login));
    }

    private static DialectRoute route(
            String method, String path, Operation operation, Function<Parameters, Action> reader) {
        return new DialectRoute(method, path, operation, request -> reader.apply(Parameters.of(request)));
    }

    private static Reply ok() {
        return envelope(0, "success", "ok");
    }

    /** API versions 2 and 3 wrap every response in an envelope with a result code. */
    private static Reply envelope(int code, String message, @Nullable Object data) {
        ObjectNode result = DialectJson.object().put("code", code).put("message", message);
        if (data instanceof ObjectNode object) {
            result.set("data", object);
        } else {
            result.put("data", (String) data);
        }
        return Reply.json(200, DialectJson.bytes(result));
    }

    private static Reply reply(ObjectNode json, boolean withEnvelope) {
        return withEnvelope ? envelope(0, "success", json) : Reply.json(200, DialectJson.bytes(json));
    }

    /** Returns the password as the access token. The registry validates the token on later requests. */
    private static Action login(Parameters parameters) {
        String password = parameters.get("password", "any");
        return Action.ofAll(access -> reply(
                DialectJson.object()
                        .put("accessToken", password)
                        .put("tokenTtl", 18_000)
                        .put("globalAdmin", true),
                false));
    }

    private Reply metrics(StoreAccess access) {
        return reply(
                DialectJson.object()
                        .put("status", "UP")
                        .put("serviceCount", store.services().size())
                        .put("instanceCount", store.instances()),
                false);
    }

    private Action register(Parameters parameters, Reply successReply) {
        RegistrationRequest registration = NacosInstances.read(NacosServiceKey.of(parameters), parameters);
        RegisteredInstance instance = registration.instance();
        return Action.of(instance.serviceName(), instance.id(), access -> {
            access.register(registration);
            return successReply;
        });
    }

    private Action registerOrRenew(Parameters parameters) {
        if (!parameters.flag("heartBeat", false)) {
            return register(parameters, ok());
        }
        return instanceAction(
                parameters,
                (access, service, id) -> access.renew(service, id) == UpdateResult.DONE
                        ? ok()
                        : envelope(HEARTBEAT_UNKNOWN, "instance not found, it has to register again", null));
    }

    private Action deregister(Parameters parameters, Reply successReply) {
        return instanceAction(parameters, (access, service, id) -> {
            access.deregister(service, id);
            return successReply;
        });
    }

    private Action handleHeartbeat(Parameters requestParameters, boolean withEnvelope) {
        Parameters parameters = requestParameters.withFieldsOf("beat");
        return instanceAction(parameters, (access, service, id) -> {
            boolean renewed = access.renew(service, id) == UpdateResult.DONE;
            if (!renewed && !parameters.get("beat", "").isEmpty()) {
                // If the heartbeat of an unknown instance contains the instance's details, register the instance.
                access.register(NacosInstances.read(NacosServiceKey.of(parameters), parameters));
                renewed = true;
            }
            long interval =
                    store.find(service, id).map(NacosInstances::heartbeatMillis).orElse(5_000L);
            return reply(
                    DialectJson.object()
                            .put("code", renewed ? BEAT_OK : BEAT_UNKNOWN)
                            .put("clientBeatInterval", interval)
                            .put("lightBeatEnabled", true),
                    withEnvelope);
        });
    }

    /** An operation on the instance that a request identifies. */
    private interface Step {
        Reply perform(StoreAccess access, String service, String id);
    }

    private Action instanceAction(Parameters parameters, Step step) {
        NacosServiceKey key = NacosServiceKey.of(parameters);
        String id = idOf(key, parameters);
        return Action.of(key.service(), id, access -> step.perform(access, key.service(), id));
    }

    /**
     * Finds the instance ID for an address. A search is necessary because instances that did not register through the
     * Nacos API can have any ID.
     */
    private String idOf(NacosServiceKey key, Parameters parameters) {
        String ip = parameters.requireValue("ip");
        int port = NacosInstances.port(parameters);
        String cluster = NacosServiceKey.cluster(parameters);
        String defaultId = key.instanceId(ip, port, cluster);
        if (store.find(key.service(), defaultId).isPresent()) {
            return defaultId;
        }
        return store.snapshot(key.service()).instances().stream()
                .filter(instance -> instance.ip().equals(ip) && instance.port() == port)
                .filter(instance -> key.contains(instance)
                        && NacosServiceKey.cluster(instance).equals(cluster))
                .map(RegisteredInstance::id)
                .findAny()
                .orElse(defaultId);
    }

    private Action getInstance(Parameters parameters, boolean withEnvelope) {
        NacosServiceKey key = NacosServiceKey.of(parameters);
        String id = idOf(key, parameters);
        return Action.of(key.service(), id, access -> {
            Snapshot service = access.snapshot(key.service());
            Optional<ObjectNode> json = service.instances().stream()
                    .filter(instance -> instance.id().equals(id))
                    .findAny()
                    .map(instance -> NacosInstances.toJson(key, instance, service.isSuspect(instance))
                            .put("service", key.fullName()));
            if (json.isPresent()) {
                return reply(json.get(), withEnvelope);
            }
            return withEnvelope
                    ? envelope(NOT_FOUND, "instance not found", null)
                    : Reply.text(404, "caused: no matched ip found!;");
        });
    }

    private Action listInstances(Parameters parameters, boolean withEnvelope) {
        NacosServiceKey key = NacosServiceKey.of(parameters);
        String clusters = parameters.get("clusters", parameters.get("clusterName", ""));
        return Action.of(
                key.service(),
                access -> DialectJson.streamingReply(json -> {
                    json.writeStartObject();
                    if (withEnvelope) {
                        json.writeNumberProperty("code", 0);
                        json.writeStringProperty("message", "success");
                        json.writeObjectPropertyStart("data");
                    }
                    Snapshot service = access.snapshot(key.service());
                    json.writeStringProperty("name", key.fullName());
                    json.writeStringProperty("groupName", key.group());
                    json.writeStringProperty("clusters", clusters);
                    json.writeNumberProperty("cacheMillis", CACHE_MILLIS);
                    json.writeArrayPropertyStart("hosts");
                    hosts(key, service, clusters, parameters.flag("healthyOnly", false))
                            .forEach(json::writeTree);
                    json.writeEndArray();
                    json.writeNumberProperty("lastRefTime", clock.millis());
                    json.writeStringProperty("checksum", Long.toString(service.revision()));
                    json.writeBooleanProperty("allIPs", false);
                    json.writeBooleanProperty("reachProtectionThreshold", false);
                    json.writeBooleanProperty("valid", true);
                    if (withEnvelope) {
                        json.writeEndObject();
                    }
                    json.writeEndObject();
                }));
    }

    /**
     * Lists instances for version 3 of the Nacos API. Version 3 returns a plain array, and uses the DEFAULT cluster if
     * none is given.
     */
    private Action listInstancesV3(Parameters parameters) {
        NacosServiceKey key = NacosServiceKey.of(parameters);
        String clusters = parameters.get("clusterName", NacosServiceKey.DEFAULT_CLUSTER);
        return Action.of(
                key.service(),
                access -> DialectJson.streamingReply(json -> {
                    json.writeStartObject();
                    json.writeNumberProperty("code", 0);
                    json.writeStringProperty("message", "success");
                    json.writeArrayPropertyStart("data");
                    Snapshot service = access.snapshot(key.service());
                    hosts(key, service, clusters, parameters.flag("healthyOnly", false))
                            .forEach(json::writeTree);
                    json.writeEndArray();
                    json.writeEndObject();
                }));
    }

    /**
     * Returns the matching instances as JSON. Disabled instances are skipped.
     *
     * @param clusters comma-separated cluster names, or an empty string for all clusters
     */
    private static Stream<ObjectNode> hosts(
            NacosServiceKey key, Snapshot service, String clusters, boolean healthyOnly) {
        List<String> clusterNames =
                Stream.of(clusters.split(",")).filter(name -> !name.isEmpty()).toList();
        return service.instances().stream()
                .filter(instance -> key.contains(instance) && NacosInstances.isEnabled(instance))
                .filter(instance -> clusterNames.isEmpty() || clusterNames.contains(NacosServiceKey.cluster(instance)))
                .filter(instance -> !healthyOnly || NacosInstances.isHealthy(instance, service.isSuspect(instance)))
                .map(instance -> NacosInstances.toJson(key, instance, service.isSuspect(instance)));
    }

    private Action listServices(Parameters parameters, boolean withEnvelope) {
        NacosServiceKey group = NacosServiceKey.ofGroup(parameters);
        int page = readPageParameter(parameters, "pageNo", 1);
        int size = readPageParameter(parameters, "pageSize", 20);
        return Action.ofAll(access -> {
            List<String> names = new ArrayList<>();
            for (RegisteredService service : access.services()) {
                if (access.snapshot(service.name()).instances().stream().anyMatch(group::contains)) {
                    names.add(service.name());
                }
            }
            ObjectNode json = DialectJson.object().put("count", names.size());
            names.stream()
                    .skip((long) (page - 1) * size)
                    .limit(size)
                    .forEach(json.putArray(withEnvelope ? "services" : "doms")::add);
            return reply(json, withEnvelope);
        });
    }

    private static int readPageParameter(Parameters parameters, String name, int defaultValue) {
        String number = parameters.get(name, "");
        return number.matches("[1-9][0-9]{0,8}")
                ? Math.min(MAX_PAGE_PARAMETER, Integer.parseInt(number))
                : defaultValue;
    }
}
