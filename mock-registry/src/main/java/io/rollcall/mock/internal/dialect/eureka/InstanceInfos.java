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
 * XML. Eureka-specific fields are stored in the instance's metadata (see {@link #FIELDS}). Immutable.
 *
 * @param leases the default lease settings
 */
record InstanceInfos(LeaseConfig leases) {
    static final DialectFields FIELDS = new DialectFields("eureka.");
    static final String STATUS = "status";
    static final String OVERRIDE = "overriddenStatus";
    static final String DIRTY_TIMESTAMP = "lastDirtyTimestamp";
    private static final String ID = "instanceId";
    private static final String ADDRESS = "ipAddr";
    private static final String VIP = "vipAddress";
    private static final String SECURE_VIP = "secureVipAddress";
    private static final String PORTS = "ports";
    private static final String RENEWAL_INTERVAL = "renewalIntervalInSecs";
    private static final String DATA_CENTER = "dataCenterInfo";
    /** Fields that are returned to clients unchanged. */
    private static final List<String> ECHOED_FIELDS = List.of(
            "homePageUrl", "statusPageUrl", "healthCheckUrl", "secureHealthCheckUrl", "appGroupName", "asgName");

    private static final String DEFAULT_DATA_CENTER =
            "{\"@class\":\"com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo\",\"name\":\"MyOwn\"}";
    private static final int DEFAULT_LEASE_SECONDS = 90;
    private static final int DEFAULT_RENEWAL_SECONDS = 30;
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
        String appName = requireText(info, "app");
        if (!appName.equalsIgnoreCase(app)) {
            throw RejectedRequestException.invalid("app", appName, "the application of the path, " + app);
        }
        if (!info.path(DATA_CENTER).isObject()) {
            throw RejectedRequestException.invalid(DATA_CENTER, null, "an object with a name");
        }
        String vip = DialectJson.text(info, VIP, "");
        // Eureka converts application names to upper case. The VIP address usually contains the same name in its
        // original case, so prefer the VIP address as the service name.
        String service = vip.equalsIgnoreCase(appName) ? vip : appName.toLowerCase(Locale.ROOT);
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
        RegistrationRequest toRequest(@Nullable RegisteredInstance existing) {
            RegistrationRequest.Builder builder = RegistrationRequest.of(
                            service, host, InstanceValidator.port(ports.activePort()))
                    .id(InstanceValidator.legalId(id))
                    .secure(ports.isSecure());
            FIELDS.put(builder, ID, id, null);
            FIELDS.put(builder, ADDRESS, address, host);
            FIELDS.put(builder, VIP, DialectJson.text(info, VIP, ""), null);
            FIELDS.put(builder, SECURE_VIP, DialectJson.text(info, SECURE_VIP, ""), null);
            FIELDS.put(builder, PORTS, ports.serialize(), null);
            ECHOED_FIELDS.forEach(field -> FIELDS.put(builder, field, DialectJson.text(info, field, ""), null));
            FIELDS.put(builder, DIRTY_TIMESTAMP, dirtyTimestamp(), null);
            FIELDS.put(builder, DATA_CENTER, info.path(DATA_CENTER).toString(), DEFAULT_DATA_CENTER);
            addMetadata(builder);
            addLease(builder);
            addStatus(builder, existing);
            return builder.build();
        }

        private void addMetadata(RegistrationRequest.Builder builder) {
            for (Map.Entry<String, JsonNode> entry : info.path("metadata").properties()) {
                // Skip Jackson's @class marker, which is not a metadata entry.
                if (!entry.getKey().startsWith("@") && entry.getValue().isValueNode()) {
                    FIELDS.addMetadata(builder, entry.getKey(), entry.getValue().asString("null"));
                }
            }
        }

        private void addLease(RegistrationRequest.Builder builder) {
            JsonNode lease = info.path("leaseInfo");
            int duration = readPositive(lease, "durationInSecs", DEFAULT_LEASE_SECONDS);
            LeaseTerms.entries(Duration.ofSeconds(duration), Duration.ZERO).forEach(builder::metadata);
            FIELDS.put(
                    builder,
                    RENEWAL_INTERVAL,
                    Integer.toString(readPositive(lease, RENEWAL_INTERVAL, DEFAULT_RENEWAL_SECONDS)),
                    null);
        }

        private void addStatus(RegistrationRequest.Builder builder, @Nullable RegisteredInstance existing) {
            String requestedOverride = DialectJson.text(info, OVERRIDE, DialectJson.text(info, "overriddenstatus", ""));
            String storedOverride = existing == null ? "" : FIELDS.get(existing, OVERRIDE, "");
            EurekaStatus override = EurekaStatus.of(storedOverride.isEmpty() ? requestedOverride : storedOverride);
            EurekaStatus reportedStatus = EurekaStatus.of(DialectJson.text(info, STATUS, "UP"));
            EurekaStatus status = reportedStatus;
            if (!reportedStatus.ignoresOverride()) {
                status = override == EurekaStatus.UNKNOWN
                        ? operatorStatus(existing).orElse(reportedStatus)
                        : override;
            }
            // Rollcall's Eureka backend reports a draining instance as DOWN, with the metadata entry rollcall.draining.
            boolean isDraining = status == EurekaStatus.DOWN
                    && info.path("metadata").path("rollcall.draining").asBoolean(false);
            RegisteredStatus rollcallStatus = isDraining ? RegisteredStatus.DRAINING : status.status();
            builder.status(rollcallStatus);
            FIELDS.put(builder, OVERRIDE, override.name(), EurekaStatus.UNKNOWN.name());
            FIELDS.put(
                    builder,
                    STATUS,
                    status.name(),
                    EurekaStatus.of(rollcallStatus).name());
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
            String timestamp = DialectJson.text(info, DIRTY_TIMESTAMP, "");
            return timestamp.isEmpty() || timestamp.matches("[0-9]{1,18}") ? timestamp : "0";
        }

        /**
         * Returns whether {@code existing} has a newer lastDirtyTimestamp. Eureka keeps the instance with the newer
         * timestamp.
         */
        boolean isOlderThan(RegisteredInstance existing) {
            String timestamp = dirtyTimestamp();
            String storedTimestamp = FIELDS.get(existing, DIRTY_TIMESTAMP, "");
            return !timestamp.isEmpty()
                    && !storedTimestamp.isEmpty()
                    && Long.parseLong(storedTimestamp) > Long.parseLong(timestamp);
        }

        private static int readPositive(JsonNode object, String field, int defaultValue) {
            int number = DialectJson.integer(object, field, defaultValue);
            return number > 0 ? number : defaultValue;
        }
    }

    static EurekaStatus status(RegisteredInstance instance) {
        return EurekaStatus.of(
                FIELDS.get(instance, STATUS, EurekaStatus.of(instance.status()).name()));
    }

    /** Returns whether an operator has overridden the instance's status. */
    static boolean isOverridden(RegisteredInstance instance) {
        return !FIELDS.get(instance, OVERRIDE, "").isEmpty();
    }

    /**
     * Returns a copy of the instance with a new status and override. {@link EurekaStatus#UNKNOWN} removes the override.
     */
    static RegisteredInstance withStatus(
            RegisteredInstance instance, EurekaStatus status, EurekaStatus override, @Nullable String dirtyTimestamp) {
        RegisteredStatus rollcallStatus = status.status();
        return DialectFields.copyWith(instance, rollcallStatus, metadata -> {
            metadata.remove(FIELDS.key(STATUS));
            metadata.remove(FIELDS.key(OVERRIDE));
            if (status != EurekaStatus.of(rollcallStatus)) {
                metadata.put(FIELDS.key(STATUS), status.name());
            }
            if (override != EurekaStatus.UNKNOWN) {
                metadata.put(FIELDS.key(OVERRIDE), override.name());
            }
            if (dirtyTimestamp != null && dirtyTimestamp.matches("[0-9]{1,18}")) {
                metadata.put(FIELDS.key(DIRTY_TIMESTAMP), dirtyTimestamp);
            }
        });
    }

    /** Returns whether the instance has the given VIP address. */
    static boolean hasAddress(RegisteredInstance instance, String address, boolean secure) {
        String addresses = clientField(instance, secure ? SECURE_VIP : VIP, instance.serviceName());
        return List.of(addresses.split(",", -1)).contains(address);
    }

    /**
     * Returns a field that the Eureka client sent. If the instance did not register through the Eureka API, returns
     * {@code defaultValue}.
     */
    private static String clientField(RegisteredInstance instance, String field, String defaultValue) {
        return FIELDS.get(instance, field, instance.metadata().containsKey(FIELDS.key(ID)) ? "" : defaultValue);
    }

    /** Converts an instance to Eureka's InstanceInfo JSON. */
    ObjectNode toJson(ListedInstance entry) {
        RegisteredInstance instance = entry.instance();
        String scheme = instance.secure() ? "https" : "http";
        String host = instance.ip().indexOf(':') < 0 ? instance.ip() : "[" + instance.ip() + "]";
        String homePageUrl = scheme + "://" + host + ":" + instance.port() + "/";
        String timestamp = Long.toString(instance.timestamp());
        ObjectNode info = DialectJson.object()
                .put(ID, FIELDS.get(instance, ID, instance.id()))
                .put("hostName", instance.ip())
                .put("app", instance.serviceName().toUpperCase(Locale.ROOT))
                .put(ADDRESS, FIELDS.get(instance, ADDRESS, instance.ip()))
                .put(STATUS, status(instance).name());
        String override = FIELDS.get(instance, OVERRIDE, EurekaStatus.UNKNOWN.name());
        // Eureka's clients disagree on the spelling of this field, so write both spellings.
        info.put(OVERRIDE, override).put("overriddenstatus", override);
        Ports.parse(FIELDS.get(instance, PORTS, ""), instance).write(info);
        info.put("countryId", 1).set(DATA_CENTER, dataCenter(instance));
        addLease(info, instance);
        addMetadata(info.putObject("metadata"), instance);
        info.put(DIRTY_TIMESTAMP, FIELDS.get(instance, DIRTY_TIMESTAMP, timestamp));
        ECHOED_FIELDS.forEach(field -> putIfNotEmpty(
                info, field, clientField(instance, field, field.equals("homePageUrl") ? homePageUrl : "")));
        putIfNotEmpty(info, VIP, clientField(instance, VIP, instance.serviceName()));
        putIfNotEmpty(info, SECURE_VIP, clientField(instance, SECURE_VIP, instance.serviceName()));
        return info.put("isCoordinatingDiscoveryServer", "false")
                .put("lastUpdatedTimestamp", timestamp)
                .put("actionType", entry.action().name());
    }

    private static ObjectNode dataCenter(RegisteredInstance instance) {
        try {
            return DialectJson.parseObject(
                    FIELDS.get(instance, DATA_CENTER, DEFAULT_DATA_CENTER).getBytes(StandardCharsets.UTF_8));
        } catch (RejectedRequestException e) {
            return DialectJson.object().put("name", "MyOwn");
        }
    }

    private static void putIfNotEmpty(ObjectNode info, String field, String value) {
        if (!value.isEmpty()) {
            info.put(field, value);
        }
    }

    private void addLease(ObjectNode info, RegisteredInstance instance) {
        long heartbeat = Math.max(1, leases.heartbeat().toSeconds());
        String renewal = FIELDS.get(instance, RENEWAL_INTERVAL, "");
        info.putObject("leaseInfo")
                .put(RENEWAL_INTERVAL, renewal.matches("[0-9]{1,9}") ? Long.parseLong(renewal) : heartbeat)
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
        FIELDS.metadata(instance).forEach(metadata::put);
        if (metadata.isEmpty()) {
            metadata.put("@class", "java.util.Collections$EmptyMap");
        }
    }
}
