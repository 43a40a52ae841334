package io.rollcall.mock.internal.dialect.eureka;

import io.rollcall.mock.instance.InstanceValidator;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegisteredStatus;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.mock.instance.RejectedRequestException;
import io.rollcall.mock.internal.dialect.DialectFields;
import io.rollcall.mock.internal.dialect.DialectJson;
import io.rollcall.mock.internal.store.LeaseConfig;
import io.rollcall.mock.internal.store.LeaseTerms;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Converts between registered instances and Eureka's InstanceInfo JSON. {@link XmlText} converts that JSON to and from
 * XML. Eureka-specific fields are stored in the instance's metadata (see {@link #KEPT}). Immutable.
 *
 * @param leases the default lease settings
 */
record InstanceInfos(LeaseConfig leases) {
    static final DialectFields KEPT = new DialectFields("eureka.");
    static final String STATUS = "status";
    static final String OVERRIDE = "overriddenStatus";
    static final String DIRTY = "lastDirtyTimestamp";
    private static final String ID = "instanceId";
    private static final String ADDRESS = "ipAddr";
    private static final String VIP = "vipAddress";
    private static final String SECURE_VIP = "secureVipAddress";
    private static final String PORTS = "ports";
    private static final String RENEWAL = "renewalIntervalInSecs";
    private static final String DATA_CENTER = "dataCenterInfo";
    /** Fields that are returned to clients unchanged. */
    private static final List<String> ECHOED = List.of(
            "homePageUrl", "statusPageUrl", "healthCheckUrl", "secureHealthCheckUrl", "appGroupName", "asgName");

    private static final String OWN_DATA_CENTER =
            "{\"@class\":\"com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo\",\"name\":\"MyOwn\"}";
    private static final int DEFAULT_DURATION = 90;
    private static final int DEFAULT_RENEWAL = 30;
    /** Matches the data center classes that the Netflix client can deserialize. */
    private static final Pattern DATA_CENTER_CLASS = Pattern.compile("com\\.netflix\\.appinfo\\.[A-Za-z$]+");

    private static final Set<String> DATA_CENTERS = Set.of("MyOwn", "Netflix", "Amazon");

    /** Rejects JSON that a real Eureka server could not parse. These checks do not apply to XML. */
    static void checkJson(JsonNode info) {
        JsonNode dataCenter = info.path(DATA_CENTER);
        if (!DATA_CENTER_CLASS.matcher(dataCenter.path("@class").asString("")).matches()
                || !DATA_CENTERS.contains(dataCenter.path("name").asString(""))
                || !Set.of("@class", "name", "metadata").containsAll(dataCenter.propertyNames())) {
            throw RejectedRequestException.invalid(
                    DATA_CENTER, dataCenter, "an object with a @class and a name that Eureka knows");
        }
        JsonNode metadata = info.path("metadata");
        if (!metadata.isObject() && !metadata.isMissingNode() && !metadata.isNull()) {
            throw RejectedRequestException.invalid("metadata", metadata, "an object");
        }
        DialectJson.integer(info, "countryId", 1);
    }

    /** Parses a registration and checks that it belongs to the application {@code app}. */
    static Registration read(String app, JsonNode info) {
        String host = requireText(info, "hostName");
        String address = requireText(info, ADDRESS);
        String named = requireText(info, "app");
        if (!named.equalsIgnoreCase(app)) {
            throw RejectedRequestException.invalid("app", named, "the application of the path, " + app);
        }
        if (!info.path(DATA_CENTER).isObject()) {
            throw RejectedRequestException.invalid(DATA_CENTER, null, "an object with a name");
        }
        String vip = DialectJson.text(info, VIP, "");
        // Eureka converts application names to upper case. The VIP address usually contains the same name in its
        // original case, so prefer the VIP address as the service name.
        String service = vip.equalsIgnoreCase(named) ? vip : named.toLowerCase(Locale.ROOT);
        return new Registration(service, DialectJson.text(info, ID, host), host, address, Ports.read(info), info);
    }

    private static String requireText(JsonNode info, String field) {
        String value = DialectJson.text(info, field, "");
        if (value.isEmpty()) {
            throw RejectedRequestException.invalid(field, null, "a non-empty string");
        }
        return value;
    }

    record Registration(String service, String id, String host, String address, Ports ports, JsonNode info) {

        /**
         * @param existing the instance that is already registered with this ID, or null. Its status override is
         *     preserved.
         */
        RegistrationRequest request(@Nullable RegisteredInstance existing) {
            RegistrationRequest.Builder builder = RegistrationRequest.of(
                            service, host, InstanceValidator.port(ports.activePort()))
                    .id(InstanceValidator.legalId(id))
                    .secure(ports.isSecure());
            KEPT.keep(builder, ID, id, null);
            KEPT.keep(builder, ADDRESS, address, host);
            KEPT.keep(builder, VIP, DialectJson.text(info, VIP, ""), null);
            KEPT.keep(builder, SECURE_VIP, DialectJson.text(info, SECURE_VIP, ""), null);
            KEPT.keep(builder, PORTS, ports.text(), null);
            ECHOED.forEach(field -> KEPT.keep(builder, field, DialectJson.text(info, field, ""), null));
            KEPT.keep(builder, DIRTY, dirtyTimestamp(), null);
            KEPT.keep(builder, DATA_CENTER, info.path(DATA_CENTER).toString(), OWN_DATA_CENTER);
            addMetadata(builder);
            addLease(builder);
            addStatus(builder, existing);
            return builder.build();
        }

        private void addMetadata(RegistrationRequest.Builder builder) {
            for (Map.Entry<String, JsonNode> entry : info.path("metadata").properties()) {
                // Skip Jackson's @class marker, which is not a metadata entry.
                if (!entry.getKey().startsWith("@") && entry.getValue().isValueNode()) {
                    KEPT.addMetadata(builder, entry.getKey(), entry.getValue().asString("null"));
                }
            }
        }

        private void addLease(RegistrationRequest.Builder builder) {
            JsonNode lease = info.path("leaseInfo");
            int duration = positive(lease, "durationInSecs", DEFAULT_DURATION);
            LeaseTerms.entries(Duration.ofSeconds(duration), Duration.ZERO).forEach(builder::metadata);
            KEPT.keep(builder, RENEWAL, Integer.toString(positive(lease, RENEWAL, DEFAULT_RENEWAL)), null);
        }

        private void addStatus(RegistrationRequest.Builder builder, @Nullable RegisteredInstance existing) {
            String sent = DialectJson.text(info, OVERRIDE, DialectJson.text(info, "overriddenstatus", ""));
            String remaining = existing == null ? "" : KEPT.get(existing, OVERRIDE, "");
            EurekaStatus override = EurekaStatus.of(remaining.isEmpty() ? sent : remaining);
            EurekaStatus reported = EurekaStatus.of(DialectJson.text(info, STATUS, "UP"));
            EurekaStatus status = reported;
            if (!reported.ignoresOverride()) {
                status = override == EurekaStatus.UNKNOWN
                        ? operatorStatus(existing).orElse(reported)
                        : override;
            }
            // Rollcall's Eureka backend reports a draining instance as DOWN, with the metadata entry rollcall.draining.
            boolean drains = status == EurekaStatus.DOWN
                    && info.path("metadata").path("rollcall.draining").asBoolean(false);
            RegisteredStatus here = drains ? RegisteredStatus.DRAINING : status.status();
            builder.status(here);
            KEPT.keep(builder, OVERRIDE, override.name(), EurekaStatus.UNKNOWN.name());
            KEPT.keep(builder, STATUS, status.name(), EurekaStatus.of(here).name());
        }

        /**
         * Returns the stored status if it is UP or OUT_OF_SERVICE. As in Eureka, only an operator can switch an
         * instance between these two statuses.
         */
        private static Optional<EurekaStatus> operatorStatus(@Nullable RegisteredInstance existing) {
            return Optional.ofNullable(existing).map(InstanceInfos::status).filter(EurekaStatus::isOperatorControlled);
        }

        /**
         * Returns the client's lastDirtyTimestamp. Returns an empty string if the field is absent, and "0" if the field
         * is not a number.
         */
        private String dirtyTimestamp() {
            String sent = DialectJson.text(info, DIRTY, "");
            return sent.isEmpty() || sent.matches("[0-9]{1,18}") ? sent : "0";
        }

        /**
         * Returns whether {@code existing} has a newer lastDirtyTimestamp. Eureka keeps the instance with the newer
         * timestamp.
         */
        boolean isOlderThan(RegisteredInstance existing) {
            String own = dirtyTimestamp();
            String known = KEPT.get(existing, DIRTY, "");
            return !own.isEmpty() && !known.isEmpty() && Long.parseLong(known) > Long.parseLong(own);
        }

        private static int positive(JsonNode object, String field, int otherwise) {
            int number = DialectJson.integer(object, field, otherwise);
            return number > 0 ? number : otherwise;
        }
    }

    static EurekaStatus status(RegisteredInstance instance) {
        return EurekaStatus.of(
                KEPT.get(instance, STATUS, EurekaStatus.of(instance.status()).name()));
    }

    /** Returns whether an operator has overridden the instance's status. */
    static boolean isOverridden(RegisteredInstance instance) {
        return !KEPT.get(instance, OVERRIDE, "").isEmpty();
    }

    /**
     * Returns a copy of the instance with a new status and override. {@link EurekaStatus#UNKNOWN} removes the override.
     */
    static RegisteredInstance with(
            RegisteredInstance instance, EurekaStatus status, EurekaStatus override, @Nullable String dirtyTimestamp) {
        RegisteredStatus here = status.status();
        return DialectFields.copyWith(instance, here, metadata -> {
            metadata.remove(KEPT.key(STATUS));
            metadata.remove(KEPT.key(OVERRIDE));
            if (status != EurekaStatus.of(here)) {
                metadata.put(KEPT.key(STATUS), status.name());
            }
            if (override != EurekaStatus.UNKNOWN) {
                metadata.put(KEPT.key(OVERRIDE), override.name());
            }
            if (dirtyTimestamp != null && dirtyTimestamp.matches("[0-9]{1,18}")) {
                metadata.put(KEPT.key(DIRTY), dirtyTimestamp);
            }
        });
    }

    /** Returns whether the instance has the given VIP address. */
    static boolean hasAddress(RegisteredInstance instance, String address, boolean secure) {
        String all = clientField(instance, secure ? SECURE_VIP : VIP, instance.serviceName());
        return List.of(all.split(",", -1)).contains(address);
    }

    /**
     * Returns a field that the Eureka client sent. If the instance did not register through the Eureka API, returns
     * {@code otherwise}.
     */
    private static String clientField(RegisteredInstance instance, String field, String otherwise) {
        return KEPT.get(instance, field, instance.metadata().containsKey(KEPT.key(ID)) ? "" : otherwise);
    }

    /** Converts an instance to Eureka's InstanceInfo JSON. */
    ObjectNode info(ListedInstance listed) {
        RegisteredInstance instance = listed.instance();
        String scheme = instance.secure() ? "https" : "http";
        String host = instance.ip().indexOf(':') < 0 ? instance.ip() : "[" + instance.ip() + "]";
        String home = scheme + "://" + host + ":" + instance.port() + "/";
        String registered = Long.toString(instance.timestamp());
        ObjectNode info = DialectJson.object()
                .put(ID, KEPT.get(instance, ID, instance.id()))
                .put("hostName", instance.ip())
                .put("app", instance.serviceName().toUpperCase(Locale.ROOT))
                .put(ADDRESS, KEPT.get(instance, ADDRESS, instance.ip()))
                .put(STATUS, status(instance).name());
        String override = KEPT.get(instance, OVERRIDE, EurekaStatus.UNKNOWN.name());
        // Eureka's clients disagree on the spelling of this field, so write both spellings.
        info.put(OVERRIDE, override).put("overriddenstatus", override);
        Ports.of(KEPT.get(instance, PORTS, ""), instance).write(info);
        info.put("countryId", 1).set(DATA_CENTER, dataCenter(instance));
        addLease(info, instance);
        addMetadata(info.putObject("metadata"), instance);
        info.put(DIRTY, KEPT.get(instance, DIRTY, registered));
        ECHOED.forEach(
                field -> put(info, field, clientField(instance, field, field.equals("homePageUrl") ? home : "")));
        put(info, VIP, clientField(instance, VIP, instance.serviceName()));
        put(info, SECURE_VIP, clientField(instance, SECURE_VIP, instance.serviceName()));
        return info.put("isCoordinatingDiscoveryServer", "false")
                .put("lastUpdatedTimestamp", registered)
                .put("actionType", listed.action().name());
    }

    private static ObjectNode dataCenter(RegisteredInstance instance) {
        try {
            return DialectJson.object(
                    KEPT.get(instance, DATA_CENTER, OWN_DATA_CENTER).getBytes(StandardCharsets.UTF_8));
        } catch (RejectedRequestException notFromHere) {
            return DialectJson.object().put("name", "MyOwn");
        }
    }

    private static void put(ObjectNode info, String field, String value) {
        if (!value.isEmpty()) {
            info.put(field, value);
        }
    }

    private void addLease(ObjectNode info, RegisteredInstance instance) {
        long heartbeat = Math.max(1, leases.heartbeat().toSeconds());
        String renewal = KEPT.get(instance, RENEWAL, "");
        info.putObject("leaseInfo")
                .put(RENEWAL, renewal.matches("[0-9]{1,9}") ? Long.parseLong(renewal) : heartbeat)
                .put("durationInSecs", seconds(LeaseTerms.ttl(instance, leases.ttl())))
                .put("registrationTimestamp", instance.timestamp())
                .put("lastRenewalTimestamp", instance.timestamp())
                .put("evictionTimestamp", 0)
                .put("serviceUpTimestamp", instance.timestamp());
    }

    /**
     * Converts a lease duration to seconds, limited to the range of an int. If one duration overflows an int, Eureka
     * clients reject the whole instance list.
     */
    private static long seconds(Duration ttl) {
        return Math.min(Integer.MAX_VALUE, Math.max(1, ttl.toSeconds()));
    }

    private static void addMetadata(ObjectNode metadata, RegisteredInstance instance) {
        KEPT.metadata(instance).forEach(metadata::put);
        if (metadata.isEmpty()) {
            metadata.put("@class", "java.util.Collections$EmptyMap");
        }
    }
}
