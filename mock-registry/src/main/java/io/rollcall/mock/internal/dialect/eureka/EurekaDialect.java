package io.rollcall.mock.internal.dialect.eureka;

import static io.rollcall.mock.request.Operation.DEREGISTER;
import static io.rollcall.mock.request.Operation.HEARTBEAT;
import static io.rollcall.mock.request.Operation.INSTANCES;
import static io.rollcall.mock.request.Operation.REGISTER;

import io.rollcall.mock.clock.RegistryClock;
import io.rollcall.mock.instance.InstanceValidator;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RejectedRequestException;
import io.rollcall.mock.internal.dialect.Action;
import io.rollcall.mock.internal.dialect.Dialect;
import io.rollcall.mock.internal.dialect.DialectFields;
import io.rollcall.mock.internal.dialect.DialectJson;
import io.rollcall.mock.internal.dialect.DialectRequest;
import io.rollcall.mock.internal.dialect.DialectRoute;
import io.rollcall.mock.internal.dialect.Reply;
import io.rollcall.mock.internal.dialect.StoreAccess;
import io.rollcall.mock.internal.store.InstanceStore;
import io.rollcall.mock.internal.store.LeaseConfig;
import io.rollcall.mock.internal.store.Snapshot;
import io.rollcall.mock.internal.store.UpdateResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * Emulates Eureka's REST API under both {@code /eureka/} (Spring Cloud) and {@code /eureka/v2/} (Netflix). Thread-safe.
 */
public final class EurekaDialect implements Dialect {
    private static final String ROOT = "/eureka";

    private final InstanceStore store;
    private final Listing listing;
    private final EurekaDocuments json;
    private final EurekaDocuments xml;

    /** @param leases the lease settings for instances that registered through another protocol */
    public EurekaDialect(InstanceStore store, RegistryClock clock, LeaseConfig leases) {
        InstanceInfos infos = new InstanceInfos(leases);
        this.store = store;
        this.listing = new Listing(store, clock);
        this.json = new JsonDocuments(infos);
        this.xml = new XmlDocuments(infos);
    }

    @Override
    public String name() {
        return "Eureka";
    }

    @Override
    public List<String> roots() {
        return List.of(ROOT);
    }

    @Override
    public List<DialectRoute> routes() {
        return Stream.of(ROOT, ROOT + "/v2").flatMap(this::routes).toList();
    }

    private Stream<DialectRoute> routes(String root) {
        String application = root + "/apps/{app}";
        String instance = application + "/{id}";
        return Stream.of(
                new DialectRoute("POST", application, REGISTER, this::register),
                new DialectRoute("PUT", instance, HEARTBEAT, this::renew),
                new DialectRoute("DELETE", instance, DEREGISTER, this::cancel),
                new DialectRoute("PUT", instance + "/status", HEARTBEAT, this::overrideStatus),
                new DialectRoute("DELETE", instance + "/status", HEARTBEAT, this::removeOverride),
                new DialectRoute("PUT", instance + "/metadata", REGISTER, this::addMetadata),
                new DialectRoute(
                        "GET", root + "/apps", INSTANCES, request -> listApplications(request, listing::fullList)),
                new DialectRoute(
                        "GET",
                        root + "/apps/delta",
                        INSTANCES,
                        request -> listApplications(request, listing::deltaList)),
                new DialectRoute("GET", application, INSTANCES, this::getApplication),
                new DialectRoute("GET", instance, INSTANCES, this::getInstance),
                new DialectRoute("GET", root + "/instances/{id}", INSTANCES, this::getInstanceById),
                new DialectRoute(
                        "GET", root + "/vips/{address}", INSTANCES, request -> listByVipAddress(request, false)),
                new DialectRoute(
                        "GET", root + "/svips/{address}", INSTANCES, request -> listByVipAddress(request, true)));
    }

    private EurekaDocuments documents(DialectRequest request) {
        return request.header("Accept").contains("json") ? json : xml;
    }

    private Action register(DialectRequest request) {
        boolean isXml = request.header("Content-Type").contains("xml");
        JsonNode info = isXml
                ? XmlText.parseObject(request.body())
                : DialectJson.parseObject(request.body()).path("instance");
        InstanceInfos.Registration registration = InstanceInfos.read(request.path("app"), info);
        if (!isXml) {
            InstanceInfos.checkJson(info);
        }
        String id = InstanceValidator.legalId(registration.id());
        // Build the request once just to validate it. An invalid registration is then rejected before any injected
        // fault applies.
        registration.toRequest(null);
        return Action.of(registration.service(), id, access -> {
            RegisteredInstance existing = store.find(registration.service(), id).orElse(null);
            if (existing != null && registration.isOlderThan(existing)) {
                access.renew(registration.service(), id);
            } else {
                access.mergeRegistration(registration.service(), id, registration::toRequest);
            }
            return Reply.empty(204);
        });
    }

    /**
     * Renews a lease. If the client has newer data than the registry, a 404 response makes the client register again.
     */
    private Action renew(DialectRequest request) {
        return instanceAction(request, (access, service, id) -> {
            Optional<RegisteredInstance> instance = store.find(service, id);
            if (instance.isPresent() && isOutdated(instance.get(), request.query(InstanceInfos.DIRTY_TIMESTAMP, ""))) {
                return UpdateResult.UNKNOWN;
            }
            return access.renew(service, id);
        });
    }

    private static boolean isOutdated(RegisteredInstance instance, String dirtyTimestamp) {
        String storedTimestamp = InstanceInfos.FIELDS.get(instance, InstanceInfos.DIRTY_TIMESTAMP, "");
        boolean isNewer = storedTimestamp.length() == dirtyTimestamp.length()
                ? storedTimestamp.compareTo(dirtyTimestamp) < 0
                : storedTimestamp.length() < dirtyTimestamp.length();
        return (!storedTimestamp.isEmpty() && isNewer) || InstanceInfos.status(instance) == EurekaStatus.UNKNOWN;
    }

    private Action cancel(DialectRequest request) {
        return instanceAction(request, StoreAccess::deregister);
    }

    private Action overrideStatus(DialectRequest request) {
        String value = request.query("value", "");
        EurekaStatus status = EurekaStatus.of(value);
        if (status == EurekaStatus.UNKNOWN && !value.equals(status.name())) {
            throw RejectedRequestException.invalid("value", value, "a Eureka status");
        }
        return changeStatus(request, status, status);
    }

    private Action removeOverride(DialectRequest request) {
        EurekaStatus status = EurekaStatus.of(request.query("value", EurekaStatus.UNKNOWN.name()));
        String id = InstanceValidator.legalId(request.path("id"));
        return store.find(serviceOf(request.path("app"), id), id)
                        .filter(instance -> !InstanceInfos.isOverridden(instance))
                        .isPresent()
                ? Action.ofAll(access -> Reply.empty(200))
                : changeStatus(request, status, EurekaStatus.UNKNOWN);
    }

    private Action changeStatus(DialectRequest request, EurekaStatus status, EurekaStatus override) {
        String dirtyTimestamp = request.query(InstanceInfos.DIRTY_TIMESTAMP);
        return instanceAction(
                request,
                (access, service, id) -> access.update(
                        service, id, instance -> InstanceInfos.withStatus(instance, status, override, dirtyTimestamp)));
    }

    private Action addMetadata(DialectRequest request) {
        return instanceAction(
                request,
                (access, service, id) -> access.update(
                        service,
                        id,
                        instance -> DialectFields.copyWith(
                                instance,
                                instance.status(),
                                metadata -> request.query()
                                        .forEach((key, values) ->
                                                metadata.put(key, String.valueOf(values.peekFirst()))))));
    }

    /** An update to one instance. The route responds with status 404 if the instance is unknown. */
    private interface Change {
        UpdateResult apply(StoreAccess access, String service, String id);
    }

    private Action instanceAction(DialectRequest request, Change change) {
        String id = InstanceValidator.legalId(request.path("id"));
        String service = serviceOf(request.path("app"), id);
        return Action.of(
                service, id, access -> Reply.empty(change.apply(access, service, id) == UpdateResult.DONE ? 200 : 404));
    }

    /** Finds the service that contains the instance. The Eureka application name is matched case-insensitively. */
    private String serviceOf(String app, String id) {
        String lowerCaseName = app.toLowerCase(Locale.ROOT);
        return store.find(lowerCaseName, id).isPresent()
                ? lowerCaseName
                : services(app)
                        .filter(service -> store.find(service, id).isPresent())
                        .findAny()
                        .orElse(lowerCaseName);
    }

    private Stream<String> services(String app) {
        return store.names().stream().filter(app::equalsIgnoreCase).sorted();
    }

    private Action listApplications(DialectRequest request, Function<EurekaDocuments, Reply> list) {
        EurekaDocuments documents = documents(request);
        return Action.ofAll(
                access -> access.isEmptied() ? documents.applications("1", "", Map.of()) : list.apply(documents));
    }

    private Action getApplication(DialectRequest request) {
        String app = request.path("app");
        List<String> matchingServices = services(app).toList();
        List<String> services = matchingServices.isEmpty() ? List.of(app.toLowerCase(Locale.ROOT)) : matchingServices;
        return new Action(services, "", null, access -> {
            List<ListedInstance> instances = new ArrayList<>();
            services.forEach(service -> access.snapshot(service)
                    .instances()
                    .forEach(instance -> instances.add(ListedInstance.ofAdded(instance))));
            return instances.isEmpty()
                    ? Reply.empty(404)
                    : documents(request).application(app.toUpperCase(Locale.ROOT), instances);
        });
    }

    private Action getInstance(DialectRequest request) {
        String id = InstanceValidator.legalId(request.path("id"));
        String service = serviceOf(request.path("app"), id);
        return Action.of(service, id, access -> instanceReply(request, access, service, id));
    }

    private Action getInstanceById(DialectRequest request) {
        String id = InstanceValidator.legalId(request.path("id"));
        String service = store.names().stream()
                .filter(name -> store.find(name, id).isPresent())
                .findAny()
                .orElse("");
        return Action.of(service, id, access -> instanceReply(request, access, service, id));
    }

    private Reply instanceReply(DialectRequest request, StoreAccess access, String service, String id) {
        return access.snapshot(service).instances().stream()
                .filter(instance -> instance.id().equals(id))
                .findAny()
                .map(instance -> documents(request).instance(ListedInstance.ofAdded(instance)))
                .orElseGet(() -> Reply.empty(404));
    }

    private Action listByVipAddress(DialectRequest request, boolean secure) {
        String address = request.path("address");
        return Action.ofAll(access -> {
            List<Snapshot> services = access.services().stream()
                    .map(service -> access.snapshot(service.name()))
                    .toList();
            Map<String, List<ListedInstance>> applications = Listing.applications(services);
            applications
                    .values()
                    .forEach(instances ->
                            instances.removeIf(entry -> !InstanceInfos.hasAddress(entry.instance(), address, secure)));
            applications.values().removeIf(List::isEmpty);
            return documents(request).applications("-1", Listing.hash(services), applications);
        });
    }
}
