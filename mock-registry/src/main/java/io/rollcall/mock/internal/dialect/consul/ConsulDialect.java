package io.rollcall.mock.internal.dialect.consul;

import static io.rollcall.mock.request.Operation.DEREGISTER;
import static io.rollcall.mock.request.Operation.HEARTBEAT;
import static io.rollcall.mock.request.Operation.INSTANCES;
import static io.rollcall.mock.request.Operation.REGISTER;
import static io.rollcall.mock.request.Operation.SERVICES;

import io.rollcall.mock.instance.InstanceValidator;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegisteredService;
import io.rollcall.mock.instance.RejectedRequestException;
import io.rollcall.mock.internal.dialect.Action;
import io.rollcall.mock.internal.dialect.Dialect;
import io.rollcall.mock.internal.dialect.DialectJson;
import io.rollcall.mock.internal.dialect.DialectRequest;
import io.rollcall.mock.internal.dialect.DialectRoute;
import io.rollcall.mock.internal.dialect.Reply;
import io.rollcall.mock.internal.dialect.StoreAccess;
import io.rollcall.mock.internal.store.InstanceStore;
import io.rollcall.mock.internal.store.Snapshot;
import io.rollcall.mock.internal.store.UpdateResult;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Emulates the HTTP API of a Consul agent in a single-node datacenter. Thread-safe. */
public final class ConsulDialect implements Dialect {
    /** The name of the wildcard path parameter. The parameter holds an ID, which may contain slashes. */
    private static final String ID_PARAMETER = "*";

    private static final Set<String> TRUE_VALUES = Set.of("true", "t", "1");
    private static final Set<String> FALSE_VALUES = Set.of("false", "f", "0");

    private final InstanceStore store;
    private final InstanceLocator byId;
    private final InstanceLocator byCheck;

    public ConsulDialect(InstanceStore store) {
        this.store = store;
        this.byId = new InstanceLocator(
                store, (instance, id) -> toConsul(instance).id().equals(id));
        this.byCheck =
                new InstanceLocator(store, (instance, id) -> toConsul(instance).hasCheck(id));
    }

    private static ConsulInstance toConsul(RegisteredInstance instance) {
        return new ConsulInstance(instance, false, 0);
    }

    @Override
    public String name() {
        return "Consul";
    }

    @Override
    public List<String> roots() {
        return List.of("/v1");
    }

    @Override
    public List<DialectRoute> routes() {
        return supportedRoutes().stream()
                .map(route -> new DialectRoute(
                        route.method(), route.path(), route.operation(), Queries.rejectFilters(route.reader())))
                .toList();
    }

    private List<DialectRoute> supportedRoutes() {
        return List.of(
                new DialectRoute("PUT", "/v1/agent/service/register", REGISTER, this::register),
                new DialectRoute("PUT", "/v1/agent/service/deregister/*", DEREGISTER, this::deregister),
                new DialectRoute("PUT", "/v1/agent/service/maintenance/*", HEARTBEAT, this::setMaintenance),
                new DialectRoute("PUT", "/v1/agent/check/pass/*", HEARTBEAT, checkUpdater(Check.PASSING)),
                new DialectRoute("PUT", "/v1/agent/check/warn/*", HEARTBEAT, checkUpdater(Check.WARNING)),
                new DialectRoute("PUT", "/v1/agent/check/fail/*", HEARTBEAT, checkUpdater(Check.CRITICAL)),
                new DialectRoute("PUT", "/v1/agent/check/update/*", HEARTBEAT, this::updateCheck),
                new DialectRoute("PUT", "/v1/agent/check/deregister/*", HEARTBEAT, this::removeCheck),
                new DialectRoute("GET", "/v1/agent/service/*", INSTANCES, request -> agentService(request, false)),
                new DialectRoute(
                        "GET", "/v1/agent/health/service/id/*", INSTANCES, request -> agentService(request, true)),
                new DialectRoute(
                        "GET",
                        "/v1/agent/services",
                        INSTANCES,
                        request -> listAgentEntries("ID", instance -> List.of(instance.serviceJson()))),
                new DialectRoute(
                        "GET",
                        "/v1/agent/checks",
                        INSTANCES,
                        request -> listAgentEntries("CheckID", ConsulInstance::checksJson)),
                new DialectRoute("GET", "/v1/agent/self", SERVICES, constant(ConsulDialect::describeAgent)),
                listRoute("/v1/health/service/{service}", ConsulDialect::health),
                listRoute("/v1/health/checks/{service}", (request, instance) -> instance.checksJson().stream()),
                listRoute("/v1/catalog/service/{service}", (request, instance) -> Stream.of(instance.catalogJson())),
                new DialectRoute("GET", "/v1/catalog/services", SERVICES, this::listServices),
                new DialectRoute("GET", "/v1/catalog/nodes", SERVICES, constant(() -> "[" + ConsulNode.json() + "]")),
                new DialectRoute(
                        "GET",
                        "/v1/catalog/datacenters",
                        SERVICES,
                        constant(() -> "[\"" + ConsulNode.DATACENTER + "\"]")),
                new DialectRoute("GET", "/v1/status/leader", SERVICES, constant(() -> "\"127.0.0.1:8300\"")),
                new DialectRoute("GET", "/v1/status/peers", SERVICES, constant(() -> "[\"127.0.0.1:8300\"]")));
    }

    private DialectRoute listRoute(
            String path, BiFunction<DialectRequest, ConsulInstance, Stream<? extends JsonNode>> json) {
        return new DialectRoute(
                "GET", path, INSTANCES, request -> listInstances(request, instance -> json.apply(request, instance)));
    }

    private static String describeAgent() {
        ObjectNode self = DialectJson.object();
        self.putObject("Config")
                .put("Datacenter", ConsulNode.DATACENTER)
                .put("NodeName", ConsulNode.NAME)
                .put("Server", true)
                .put("Version", "1.8.7");
        self.putObject("Member").put("Name", ConsulNode.NAME).put("Addr", ConsulNode.ADDRESS);
        return self.toString();
    }

    /** Builds the JSON lazily, because most registries never serve a Consul client. */
    private static DialectRoute.Reader constant(Supplier<String> json) {
        return request -> Action.ofAll(access ->
                Reply.json(200, json.get().getBytes(StandardCharsets.UTF_8)).withHeaders(headers(access.revision())));
    }

    /** Converts a registry revision to a Consul index. Consul indexes start at 1, whereas revisions start at 0. */
    private static long index(long revision) {
        return revision + 1;
    }

    private static Map<String, String> headers(long revision) {
        return Map.of(
                "X-Consul-Index", Long.toString(index(revision)),
                "X-Consul-Knownleader", "true",
                "X-Consul-Lastcontact", "0",
                "X-Consul-Effective-Consistency", "leader");
    }

    private Action register(DialectRequest request) {
        AgentRegistration definition = AgentRegistration.read(
                DialectJson.parseObject(request.body()), request.flag("replace-existing-checks"));
        // Build the request once just to validate it. An invalid registration is then rejected before any injected
        // fault applies.
        definition.toRequest(null);
        String id = definition.instanceId();
        return Action.of(definition.name(), id, access -> {
            // If the instance ID was previously registered under a different service, remove that old registration.
            byId.findCached(definition.id())
                    .filter(oldInstance -> !oldInstance.serviceName().equals(definition.name()))
                    .ifPresent(oldInstance -> access.deregister(oldInstance.serviceName(), oldInstance.id()));
            access.mergeRegistration(definition.name(), id, definition::toRequest);
            byId.addToCache(definition.id(), definition.name(), id);
            return Reply.empty(200);
        });
    }

    private Action deregister(DialectRequest request) {
        return instanceAction(
                byId.find(request.path(ID_PARAMETER)),
                request,
                (access, instance) -> {
                    access.deregister(instance.serviceName(), instance.id());
                    return Reply.empty(200);
                },
                Reply.empty(200));
    }

    private Action setMaintenance(DialectRequest request) {
        String id = request.path(ID_PARAMETER);
        String enableParameter = request.requireQuery("enable").toLowerCase(Locale.ROOT);
        boolean enable = TRUE_VALUES.contains(enableParameter);
        if (!enable && !FALSE_VALUES.contains(enableParameter)) {
            throw RejectedRequestException.invalid("enable", enableParameter, "true or false");
        }
        String reason = request.query("reason", "");
        return instanceAction(
                byId.find(id),
                request,
                (access, instance) -> {
                    changeChecks(access, instance, checks -> {
                        List<Check> newChecks = new ArrayList<>(checks);
                        newChecks.removeIf(Check::isMaintenance);
                        if (enable) {
                            newChecks.add(Check.maintenance(id, reason));
                        }
                        return newChecks;
                    });
                    return Reply.empty(200);
                },
                Reply.text(404, "No service registered with ID \"" + request.pathForDisplay(ID_PARAMETER) + "\""));
    }

    private DialectRoute.Reader checkUpdater(String status) {
        return request -> setCheckStatus(request, status, request.query("note", ""));
    }

    private Action updateCheck(DialectRequest request) {
        JsonNode update = Definitions.readUpdate(DialectJson.parseObject(request.body()));
        return setCheckStatus(
                request,
                Check.requireValidStatus(update.path("Status").asString("")),
                update.path("Output").asString(""));
    }

    private static Reply unknownCheck(DialectRequest request) {
        return Reply.text(
                404,
                "Unknown check ID \"" + request.pathForDisplay(ID_PARAMETER)
                        + "\". Ensure that the check ID is passed, not the check name.");
    }

    private Action setCheckStatus(DialectRequest request, String status, String output) {
        String id = request.path(ID_PARAMETER);
        Reply unknownReply = unknownCheck(request);
        return instanceAction(
                byCheck.find(id),
                request,
                (access, instance) -> {
                    ConsulInstance consulInstance = toConsul(instance);
                    Check check = consulInstance.checks().stream()
                            .filter(candidate -> candidate.id().equals(id))
                            .findAny()
                            .orElseThrow();
                    if (!check.isTtl()) {
                        return unknownReply;
                    }
                    Check updatedCheck = check.withStatus(status, output);
                    if (updatedCheck.equals(check)) {
                        boolean renews = consulInstance.isLeaseCheck(check);
                        return !renews || access.renew(instance.serviceName(), instance.id()) == UpdateResult.DONE
                                ? Reply.empty(200)
                                : unknownReply;
                    }
                    UpdateResult result = changeChecks(access, instance, checks -> replaceCheck(checks, updatedCheck));
                    return result == UpdateResult.DONE ? Reply.empty(200) : unknownReply;
                },
                unknownReply);
    }

    private Action removeCheck(DialectRequest request) {
        String id = request.path(ID_PARAMETER);
        return instanceAction(
                byCheck.find(id),
                request,
                (access, instance) -> {
                    changeChecks(
                            access,
                            instance,
                            checks -> checks.stream()
                                    .filter(check -> !check.id().equals(id))
                                    .toList());
                    return Reply.empty(200);
                },
                unknownCheck(request));
    }

    /** Updates the checks of an instance and recomputes its status. */
    private static UpdateResult changeChecks(
            StoreAccess access, RegisteredInstance instance, UnaryOperator<List<Check>> change) {
        return access.update(
                instance.serviceName(),
                instance.id(),
                currentInstance -> ConsulInstance.withChecks(currentInstance, change));
    }

    private static List<Check> replaceCheck(List<Check> checks, Check updatedCheck) {
        if (checks.isEmpty()) {
            return List.of(updatedCheck);
        }
        return checks.stream()
                .map(check -> check.id().equals(updatedCheck.id()) ? updatedCheck : check)
                .toList();
    }

    /** An operation on an existing instance. */
    private interface Step {
        Reply perform(StoreAccess access, RegisteredInstance instance);
    }

    private static Action instanceAction(
            Optional<RegisteredInstance> target, DialectRequest request, Step step, Reply notFoundReply) {
        return target.map(instance ->
                        Action.of(instance.serviceName(), instance.id(), access -> step.perform(access, instance)))
                .orElseGet(() -> new Action(
                        List.of(),
                        InstanceValidator.legalId(request.path(ID_PARAMETER)),
                        null,
                        access -> notFoundReply));
    }

    private Action agentService(DialectRequest request, boolean withHealth) {
        String id = request.path(ID_PARAMETER);
        return instanceAction(
                byId.find(id),
                request,
                (access, instance) -> {
                    ConsulInstance consulInstance = toConsul(instance);
                    return withHealth
                            ? Reply.json(
                                    consulInstance.healthCode(), DialectJson.bytes(consulInstance.agentHealthJson()))
                            : Reply.json(200, DialectJson.bytes(consulInstance.serviceJson()));
                },
                Reply.text(404, "unknown service ID: " + request.pathForDisplay(ID_PARAMETER)));
    }

    /**
     * Returns a JSON object with entries for all instances. The parameter {@code keyField} names the field that is used
     * as the key.
     */
    private static Action listAgentEntries(String keyField, Function<ConsulInstance, List<? extends JsonNode>> parts) {
        return Action.ofAll(access -> DialectJson.streamingReply(json -> {
            json.writeStartObject();
            for (RegisteredService service : access.services()) {
                instances(access.snapshot(service.name()))
                        .flatMap(instance -> parts.apply(instance).stream())
                        .forEach(part -> {
                            json.writeName(part.path(keyField).asString());
                            json.writeTree(part);
                        });
            }
            json.writeEndObject();
        }));
    }

    private static Stream<ConsulInstance> instances(Snapshot service) {
        return service.instances().stream()
                .map(instance -> new ConsulInstance(instance, service.isSuspect(instance), index(service.revision())));
    }

    /** Lists the instances of a service in any spelling. A blocking query first waits until the service changes. */
    private Action listInstances(DialectRequest request, Function<ConsulInstance, Stream<? extends JsonNode>> json) {
        String name = request.path("service");
        Action rejection = Queries.rejectOtherDatacenter(request);
        if (rejection != null) {
            return rejection;
        }
        return new Action(store.spellings(name), "", Queries.awaitedChange(request, name), access -> {
            Map<String, ConsulInstance> instances = new LinkedHashMap<>();
            long revision = 0;
            // Find the spellings again, because a new spelling may have been registered while the query waited.
            for (String spelling : store.spellings(name)) {
                Snapshot service = access.snapshot(spelling);
                revision = Math.max(revision, service.revision());
                // A relay copies the upstream list for each spelling, and a copy can list instances that have left the
                // site. Another spelling therefore counts only if it has local instances, and then takes precedence.
                boolean mayBeCopy = access.source() != null && !spelling.equals(name);
                if (!mayBeCopy || !access.leases(spelling).isEmpty()) {
                    instances(service).forEach(instance -> instances.put(instance.id(), instance));
                }
            }
            instances.values().removeIf(instance -> !hasTags(request, instance));
            Iterable<? extends JsonNode> list =
                    () -> instances.values().stream().flatMap(json).iterator();
            return DialectJson.arrayReply(list).withHeaders(headers(revision));
        });
    }

    private static boolean hasTags(DialectRequest request, ConsulInstance instance) {
        Collection<String> tags = request.query().get("tag");
        return tags == null || instance.tags().containsAll(tags);
    }

    private static Stream<? extends JsonNode> health(DialectRequest request, ConsulInstance instance) {
        return request.flag("passing") && !instance.isPassing() ? Stream.empty() : Stream.of(instance.healthJson());
    }

    private Action listServices(DialectRequest request) {
        Action rejection = Queries.rejectOtherDatacenter(request);
        return rejection != null
                ? rejection
                : Action.ofAll(access -> {
                            long revision = access.revision();
                            return DialectJson.streamingReply(json -> {
                                        json.writeStartObject();
                                        writeTags(json, "consul", Stream.of());
                                        access.services()
                                                .forEach(service -> writeTags(
                                                        json,
                                                        service.name(),
                                                        instances(access.snapshot(service.name()))));
                                        json.writeEndObject();
                                    })
                                    .withHeaders(headers(revision));
                        })
                        .withAwaitedChange(Queries.awaitedChange(request, null));
    }

    private static void writeTags(JsonGenerator json, String service, Stream<ConsulInstance> instances) {
        TreeSet<String> tags = new TreeSet<>();
        instances.forEach(instance -> tags.addAll(instance.tags()));
        json.writeArrayPropertyStart(service);
        tags.forEach(json::writeString);
        json.writeEndArray();
    }
}
