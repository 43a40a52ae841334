package io.rollcall.nacos;

import tools.jackson.databind.JsonNode;

/**
 * A service name qualified by its Nacos group. The group defaults to the group in the registry URL. To use another
 * group, callers write {@code GROUP@@name}.
 */
record GroupedName(String group, String name) {
    private static final String SEPARATOR = "@@";

    /**
     * Parses a service name.
     *
     * @param group the group to use if the name has no group prefix
     */
    static GroupedName of(String service, String group) {
        int end = service.indexOf(SEPARATOR);
        return end <= 0
                ? new GroupedName(group, service)
                : new GroupedName(service.substring(0, end), service.substring(end + SEPARATOR.length()));
    }

    /** Reads the name from an instance list that the server sent. Some servers include the group in the name. */
    static GroupedName of(JsonNode list) {
        return of(list.path("name").asString(""), list.path("groupName").asString(""));
    }
}
