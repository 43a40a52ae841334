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
    private static final String REST = "*";

    private static final Set<String> TRUE = Set.of("true", "t", "1");
    private static final Set<String> FALSE = Set.of("false", "f", "0");

    private final InstanceStore store;
    private final InstanceLocator byId;
    private final InstanceLocator byCheck;

    public ConsulDialect(InstanceStore store) {
        this.store = store;
        this.byId =
                new InstanceLocator(store, (instance, id) -> of(instance).id().equals(id));
        this.byCheck = new InstanceLocator(store, (instance, id) -> of(instance).hasCheck(id));
    }

    private static ConsulInstance of(RegisteredInstance instance) {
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
                new DialectRoute("PUT", "/v1/agent/service/maintenance/*", HEARTBEAT, this::maintain),
                new DialectRoute("PUT", "/v1/agent/check/pass/*", HEARTBEAT, check(Check.PASSING)),
                new DialectRoute("PUT", "/v1/agent/check/warn/*", HEARTBEAT, check(Check.WARNING)),
                new DialectRoute("PUT", "/v1/agent/check/fail/*", HEARTBEAT, check(Check.CRITICAL)),
                new DialectRoute("PUT", "/v1/agent/check/update/*", HEARTBEAT, this::updateCheck),
                new DialectRoute("PUT", "/v1/agent/check/deregister/*", HEARTBEAT, this::removeCheck),
                new DialectRoute("GET", "/v1/agent/service/*", INSTANCES, request -> agentService(request, false)),
                new DialectRoute(
                        "GET", "/v1/agent/health/service/id/*", INSTANCES, request -> agentService(request, true)),
                new DialectRoute(
                        "GET",
                        "/v1/agent/services",
                        INSTANCES,
                        request -> agent("ID", instance -> List.of(instance.service()))),
                new DialectRoute(
                        "GET", "/v1/agent/checks", INSTANCES, request -> agent("CheckID", ConsulInstance::checksJson)),
                new DialectRoute("GET", "/v1/agent/self", SERVICES, constant(ConsulDialect::self)),
                list("/v1/health/service/{service}", ConsulDialect::health),
                list("/v1/health/checks/{service}", (request, instance) -> instance.checksJson().stream()),
                list("/v1/catalog/service/{service}", (request, instance) -> Stream.of(instance.catalog())),
                new DialectRoute("GET", "/v1/catalog/services", SERVICES, this::services),
                new DialectRoute("GET", "/v1/catalog/nodes", SERVICES, constant(() -> "[" + ConsulNode.json() + "]")),
                new DialectRoute(
                        "GET",
                        "/v1/catalog/datacenters",
                        SERVICES,
                        constant(() -> "[\"" + ConsulNode.DATACENTER + "\"]")),
                new DialectRoute("GET", "/v1/status/leader", SERVICES, constant(() -> "\"127.0.0.1:8300\"")),
                new DialectRoute("GET", "/v1/status/peers", SERVICES, constant(() -> "[\"127.0.0.1:8300\"]")));
    }

    private DialectRoute list(
            String path, BiFunction<DialectRequest, ConsulInstance, Stream<? extends JsonNode>> json) {
        return new DialectRoute(
                "GET", path, INSTANCES, request -> list(request, instance -> json.apply(request, instance)));
    }

    private static String self() {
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
                Reply.json(200, json.get().getBytes(StandardCharsets.UTF_8)).with(headers(access.revision())));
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
        AgentRegistration definition =
                AgentRegistration.read(DialectJson.object(request.body()), request.flag("replace-existing-checks"));
        // Build the request once just to validate it. An invalid registration is then rejected before any injected
        // fault applies.
        definition.request(null);
        String id = definition.instanceId();
        return Action.of(definition.name(), id, access -> {
            // If the instance ID was previously registered under a different service, remove that old registration.
            byId.findCached(definition.id())
                    .filter(known -> !known.serviceName().equals(definition.name()))
                    .ifPresent(known -> access.deregister(known.serviceName(), known.id()));
            access.register(definition.request(store.find(definition.name(), id).orElse(null)));
            byId.remember(definition.id(), definition.name(), id);
            return Reply.empty(200);
        });
    }

    private Action deregister(DialectRequest request) {
        return of(
                byId.find(request.path(REST)),
                request,
                (access, instance) -> {
                    access.deregister(instance.serviceName(), instance.id());
                    return Reply.empty(200);
                },
                Reply.empty(200));
    }

    private Action maintain(DialectRequest request) {
        String id = request.path(REST);
        String wanted = request.requireQuery("enable").toLowerCase(Locale.ROOT);
        boolean enable = TRUE.contains(wanted);
        if (!enable && !FALSE.contains(wanted)) {
            throw RejectedRequestException.invalid("enable", wanted, "true or false");
        }
        String reason = request.query("reason", "");
        return of(
                byId.find(id),
                request,
                (access, instance) -> {
                    change(access, instance, checks -> {
                        List<Check> changed = new ArrayList<>(checks);
                        changed.removeIf(Check::isMaintenance);
                        if (enable) {
                            changed.add(Check.maintenance(id, reason));
                        }
                        return changed;
                    });
                    return Reply.empty(200);
                },
                Reply.text(404, "No service registered with ID \"" + request.pathForDisplay(REST) + "\""));
    }

    private DialectRoute.Reader check(String status) {
        return request -> update(request, status, request.query("note", ""));
    }

    private Action updateCheck(DialectRequest request) {
        JsonNode update = Definitions.update(DialectJson.object(request.body()));
        return update(
                request,
                Check.status(update.path("Status").asString("")),
                update.path("Output").asString(""));
    }

    private static Reply unknownCheck(DialectRequest request) {
        return Reply.text(
                404,
                "Unknown check ID \"" + request.pathForDisplay(REST)
                        + "\". Ensure that the check ID is passed, not the check name.");
    }

    private Action update(DialectRequest request, String status, String output) {
        String id = request.path(REST);
        Reply unknown = unknownCheck(request);
        return of(
                byCheck.find(id),
                request,
                (access, instance) -> {
                    ConsulInstance known = of(instance);
                    Check check = known.checks().stream()
                            .filter(each -> each.id().equals(id))
                            .findAny()
                            .orElseThrow();
                    if (!check.isTtl()) {
                        return unknown;
                    }
                    Check updated = check.with(status, output);
                    if (updated.equals(check)) {
                        boolean renews = known.isLease(check);
                        return !renews || access.renew(instance.serviceName(), instance.id()) == UpdateResult.DONE
                                ? Reply.empty(200)
                                : unknown;
                    }
                    UpdateResult result = change(access, instance, checks -> replaceCheck(checks, updated));
                    return result == UpdateResult.DONE ? Reply.empty(200) : unknown;
                },
                unknown);
    }

    private Action removeCheck(DialectRequest request) {
        String id = request.path(REST);
        return of(
                byCheck.find(id),
                request,
                (access, instance) -> {
                    change(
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
    private static UpdateResult change(
            StoreAccess access, RegisteredInstance instance, UnaryOperator<List<Check>> change) {
        return access.update(instance.serviceName(), instance.id(), present -> ConsulInstance.with(present, change));
    }

    private static List<Check> replaceCheck(List<Check> checks, Check updated) {
        if (checks.isEmpty()) {
            return List.of(updated);
        }
        return checks.stream()
                .map(check -> check.id().equals(updated.id()) ? updated : check)
                .toList();
    }

    /** An operation on an existing instance. */
    private interface Step {
        Reply perform(StoreAccess access, RegisteredInstance instance);
    }

    private static Action of(Optional<RegisteredInstance> found, DialectRequest request, Step step, Reply otherwise) {
        return found.map(instance ->
                        Action.of(instance.serviceName(), instance.id(), access -> step.perform(access, instance)))
                .orElseGet(() -> new Action(
                        List.of(), InstanceValidator.legalId(request.path(REST)), null, access -> otherwise));
    }

    private Action agentService(DialectRequest request, boolean withHealth) {
        String id = request.path(REST);
        return of(
                byId.find(id),
                request,
                (access, instance) -> {
                    ConsulInstance known = of(instance);
                    return withHealth
                            ? Reply.json(known.healthCode(), DialectJson.bytes(known.agentHealth()))
                            : Reply.json(200, DialectJson.bytes(known.service()));
                },
                Reply.text(404, "unknown service ID: " + request.pathForDisplay(REST)));
    }

    /**
     * Returns a JSON object with entries for all instances. The parameter {@code id} names the field that is used as
     * the key.
     */
    private static Action agent(String id, Function<ConsulInstance, List<? extends JsonNode>> parts) {
        return Action.ofAll(access -> DialectJson.list(json -> {
            json.writeStartObject();
            for (RegisteredService service : access.services()) {
                instances(access.snapshot(service.name()))
                        .flatMap(instance -> parts.apply(instance).stream())
                        .forEach(part -> {
                            json.writeName(part.path(id).asString());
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

    /** Lists the instances of a service. A blocking query first waits until the service changes. */
    private Action list(DialectRequest request, Function<ConsulInstance, Stream<? extends JsonNode>> json) {
        String name = request.path("service");
        Action leftOut = Queries.rejectOtherDatacenter(request);
        if (leftOut != null) {
            return leftOut;
        }
        return Action.of(name, access -> {
                    Snapshot service = access.snapshot(name);
                    Iterable<? extends JsonNode> list = () -> instances(service)
                            .filter(instance -> hasTags(request, instance))
                            .flatMap(json)
                            .iterator();
                    return DialectJson.array(list).with(headers(service.revision()));
                })
                .after(Queries.change(request, name));
    }

    private static boolean hasTags(DialectRequest request, ConsulInstance instance) {
        Collection<String> tags = request.query().get("tag");
        return tags == null || instance.tags().containsAll(tags);
    }

    private static Stream<? extends JsonNode> health(DialectRequest request, ConsulInstance instance) {
        return request.flag("passing") && !instance.isPassing() ? Stream.empty() : Stream.of(instance.health());
    }

    private Action services(DialectRequest request) {
        Action leftOut = Queries.rejectOtherDatacenter(request);
        return leftOut != null
                ? leftOut
                : Action.ofAll(access -> {
                            long revision = access.revision();
                            return DialectJson.list(json -> {
                                        json.writeStartObject();
                                        writeTags(json, "consul", Stream.of());
                                        access.services()
                                                .forEach(service -> writeTags(
                                                        json,
                                                        service.name(),
                                                        instances(access.snapshot(service.name()))));
                                        json.writeEndObject();
                                    })
                                    .with(headers(revision));
                        })
                        .after(Queries.change(request, null));
    }

    private static void writeTags(JsonGenerator json, String service, Stream<ConsulInstance> instances) {
        TreeSet<String> tags = new TreeSet<>();
        instances.forEach(instance -> tags.addAll(instance.tags()));
        json.writeArrayPropertyStart(service);
        tags.forEach(json::writeString);
        json.writeEndArray();
    }
}
