package io.rollcall.kubernetes;

import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A selection of services in one namespace. The name {@code orders} refers to the default namespace, and
 * {@code orders.billing} refers to the namespace {@code billing}. This class is immutable.
 *
 * @param label the label that selects the slices
 * @param namespace the namespace suffix of the service names, or an empty string for the default namespace
 * @param services the service names as callers use them, or an empty set for all services
 */
record NamespaceServices(String label, String namespace, Set<String> services) {
    /** The label that holds the Service name of a slice. */
    static final String LABEL = "kubernetes.io/service-name";
    /**
     * The prefix of the Service labels that become instance metadata. Kubernetes copies Service labels to the slices.
     */
    static final String LABEL_PREFIX = "rollcall.io/";
    /** The label that adds the pods of a Kubernetes Service, such as a canary, to another service. */
    static final String PART_OF = LABEL_PREFIX + "service";

    /** The selection of all services in the default namespace. */
    static final NamespaceServices ALL = new NamespaceServices(LABEL, "", Set.of());

    /** The maximum total length of the service names in a label selector. Most proxies accept URLs of this length. */
    private static final int MAX_LENGTH = 4_000;

    /**
     * Returns two selections per namespace. The first selects Services by name, and the second selects Services by the
     * {@link #PART_OF} label. Two selections are needed because a Kubernetes label selector has no OR operator.
     */
    static List<NamespaceServices> of(Set<String> services) {
        return services.stream()
                .collect(Collectors.groupingBy(
                        NamespaceServices::namespaceOf, TreeMap::new, Collectors.toCollection(TreeSet::new)))
                .entrySet()
                .stream()
                .flatMap(group -> Stream.of(LABEL, PART_OF)
                        .map(label -> new NamespaceServices(label, group.getKey(), group.getValue())))
                .toList();
    }

    private static String namespaceOf(String service) {
        String suffix = service.substring(service.indexOf('.') + 1);
        return !suffix.equals(service) && isName(suffix) ? suffix : "";
    }

    private static boolean isName(String text) {
        return KubernetesUrl.NAME.matcher(text).matches();
    }

    boolean isOfParts() {
        return label.equals(PART_OF);
    }

    /** Returns the name that callers use for the Kubernetes Service {@code name}. */
    String qualifyName(String name) {
        return namespace.isEmpty() ? name : name + "." + namespace;
    }

    /**
     * Returns the label selector for the services. If the list of names is too long, the selector matches the whole
     * namespace. Invalid names are omitted, because one invalid name would make the API server reject the whole
     * selector.
     */
    String labelSelector() {
        String names = services.stream()
                .map(service ->
                        service.substring(0, service.length() - qualifyName("").length()))
                .filter(NamespaceServices::isName)
                .collect(Collectors.joining(","));
        if (names.isEmpty() && !services.isEmpty()) {
            return label + "=";
        }
        return names.isEmpty() || names.length() > MAX_LENGTH ? label : label + " in (" + names + ")";
    }
}
