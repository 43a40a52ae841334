package io.rollcall.mock.internal.dialect.eureka;

import io.rollcall.mock.internal.dialect.Reply;
import java.util.List;
import java.util.Map;

/** Serializes Eureka responses as either JSON or XML. Thread-safe. */
interface EurekaDocuments {

    Reply instance(ListedInstance instance);

    Reply application(String name, List<ListedInstance> instances);

    /**
     * Serializes a list of applications.
     *
     * @param version {@code 1}, or {@code -1} for a partial list that does not support deltas
     * @param hash the hash of all instances, which clients compare with the hash of their local copy
     */
    Reply applications(String version, String hash, Map<String, List<ListedInstance>> applications);
}
