package io.rollcall.kubernetes;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The slices that one list or watch request selects: those in one namespace whose label names one of the services. The
 * name {@code orders} refers to the default namespace, and {@code orders.billing} refers to the namespace
 * {@code billing}.
 *
 * <p>A service consists of its main Kubernetes Service, which has the same name, and of any additional Services, such
 * as a canary. Different labels identify the two kinds. A label selector has no OR operator, so each namespace needs
 * two selections. This class is immutable.
 *
 * @param label {@link #SERVICE_NAME_LABEL} for the main Services, or {@link #PARENT_SERVICE_LABEL} for the additional
 *     Services
 * @param namespace the namespace suffix of the service names, or an empty string for the default namespace
 * @param services the service names as callers use them, or an empty set for all services
 */
record SliceSelection(String label, String namespace, Set<String> services) {
    /** The label that holds the Service name of a slice. */
    static final String SERVICE_NAME_LABEL = "kubernetes.io/service-name";
    /**
     * The prefix of the Service labels that become instance metadata. Kubernetes copies Service labels to the slices.
     */
    static final String LABEL_PREFIX = "rollcall.io/";
    /** The label that adds the pods of a Kubernetes Service, such as a canary, to another service. */
    static final String PARENT_SERVICE_LABEL = LABEL_PREFIX + "service";

    /** The selection of all services in the default namespace. */
    static final SliceSelection ALL = new SliceSelection(SERVICE_NAME_LABEL, "", Set.of());

    /** The maximum total length of the service names in a label selector. Most proxies accept URLs of this length. */
    private static final int MAX_NAMES_LENGTH = 4_000;

    /** Returns the selections of the main and the additional Services, for each namespace of {@code services}. */
    static List<SliceSelection> forServices(Set<String> services) {
        Map<String, Set<String>> servicesByNamespace = new TreeMap<>();
        for (String service : services) {
            servicesByNamespace
                    .computeIfAbsent(namespaceOf(service), namespace -> new TreeSet<>())
                    .add(service);
        }
        List<SliceSelection> selections = new ArrayList<>();
        servicesByNamespace.forEach((namespace, names) -> {
            selections.add(new SliceSelection(SERVICE_NAME_LABEL, namespace, names));
            selections.add(new SliceSelection(PARENT_SERVICE_LABEL, namespace, names));
        });
        return selections;
    }

    private static String namespaceOf(String service) {
        String suffix = service.substring(service.indexOf('.') + 1);
        return !suffix.equals(service) && isValidName(suffix) ? suffix : "";
    }

    private static boolean isValidName(String text) {
        return KubernetesUrl.NAME.matcher(text).matches();
    }

    boolean selectsAdditionalServices() {
        return label.equals(PARENT_SERVICE_LABEL);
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
                .map(service -> namespace.isEmpty() ? service : service.substring(0, service.indexOf('.')))
                .filter(SliceSelection::isValidName)
                .collect(Collectors.joining(","));
        if (services.isEmpty() || names.length() > MAX_NAMES_LENGTH) {
            return label; // Matches any value.
        }
        // Without a valid name, select the empty value, which names no service.
        return names.isEmpty() ? label + "=" : label + " in (" + names + ")";
    }
}
