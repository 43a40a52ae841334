package io.rollcall.mock.internal.dialect.nacos;

import io.rollcall.mock.instance.InstanceValidator;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.mock.instance.RejectedRequestException;
import io.rollcall.mock.internal.dialect.DialectFields;
import java.util.regex.Pattern;

/**
 * Identifies a Nacos service by name, group and namespace. The store keeps one instance list for all groups and
 * namespaces of a service. Instances from other protocols belong to the default group and namespace.
 *
 * @param service the service name without the group prefix
 */
record NacosServiceKey(String service, String group, String namespace) {
    static final DialectFields FIELDS = new DialectFields("nacos.");
    private static final String SEPARATOR = "@@";
    private static final Pattern NAME = Pattern.compile("[0-9A-Za-z_-]{1,64}");
    private static final String GROUP = "groupName";
    private static final String NAMESPACE = "namespaceId";
    private static final String CLUSTER = "clusterName";
    private static final String DEFAULT_GROUP = "DEFAULT_GROUP";
    private static final String DEFAULT_NAMESPACE = "public";
    static final String DEFAULT_CLUSTER = "DEFAULT";

    /** Parses the {@code serviceName} parameter, which may have a group prefix. */
    static NacosServiceKey of(Parameters parameters) {
        String name = parameters.requireValue("serviceName");
        int separator = name.indexOf(SEPARATOR);
        String group = separator > 0 ? name.substring(0, separator) : parameters.get(GROUP, DEFAULT_GROUP);
        return new NacosServiceKey(
                InstanceValidator.service("serviceName", separator < 0 ? name : name.substring(separator + 2)),
                group,
                requireValidName(NAMESPACE, parameters.get(NAMESPACE, DEFAULT_NAMESPACE)));
    }

    private static String requireValidName(String field, String name) {
        if (!NAME.matcher(name).matches()) {
            throw RejectedRequestException.invalid(field, name, "at most 64 characters of 0-9 A-Z a-z _ -");
        }
        return name;
    }

    /** Parses only the group and namespace, for requests that list services. */
    static NacosServiceKey ofGroup(Parameters parameters) {
        return new NacosServiceKey(
                "", parameters.get(GROUP, DEFAULT_GROUP), parameters.get(NAMESPACE, DEFAULT_NAMESPACE));
    }

    static String cluster(Parameters parameters) {
        return requireValidName(CLUSTER, parameters.get(CLUSTER, parameters.get("cluster", DEFAULT_CLUSTER)));
    }

    static String cluster(RegisteredInstance instance) {
        return FIELDS.get(instance, CLUSTER, DEFAULT_CLUSTER);
    }

    /** Returns the name in the Nacos format, {@code group@@service}. */
    String fullName() {
        return group + SEPARATOR + service;
    }

    boolean contains(RegisteredInstance instance) {
        return FIELDS.get(instance, GROUP, DEFAULT_GROUP).equals(group)
                && FIELDS.get(instance, NAMESPACE, DEFAULT_NAMESPACE).equals(namespace);
    }

    /**
     * Derives the instance ID. If the group, namespace and cluster all have their default values, the ID equals
     * Rollcall's default instance ID.
     */
    String instanceId(String ip, int port, String cluster) {
        String id = service + "-" + ip + "-" + port;
        boolean isDefault =
                group.equals(DEFAULT_GROUP) && namespace.equals(DEFAULT_NAMESPACE) && cluster.equals(DEFAULT_CLUSTER);
        return InstanceValidator.legalId(isDefault ? id : id + "-" + cluster + "-" + group + "-" + namespace);
    }

    void addTo(RegistrationRequest.Builder builder, String cluster) {
        FIELDS.put(builder, GROUP, group, DEFAULT_GROUP);
        FIELDS.put(builder, NAMESPACE, namespace, DEFAULT_NAMESPACE);
        FIELDS.put(builder, CLUSTER, cluster, DEFAULT_CLUSTER);
    }
}
