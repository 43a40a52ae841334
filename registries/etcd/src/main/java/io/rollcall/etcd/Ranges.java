package io.rollcall.etcd;

import io.rollcall.registry.internal.json.Json;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Reads the entries of several services in one request. Reads are linearizable, so they fail if etcd has no quorum. */
record Ranges(Gateway gateway, Keys keys) {
    /** The batch size. By default, etcd allows 128 operations per transaction. */
    static final int MAX_QUERIES = 100;

    /**
     * A query for the entries of a service.
     *
     * @param baseRevision a revision, to get only the entries that changed after it, or 0 to get all entries
     */
    record Query(String service, long baseRevision) {}

    /**
     * The result of a query.
     *
     * @param revision the etcd revision at the time of the read
     * @param count the total number of entries of the service, including entries that the query filtered out
     * @param entries the entries that match the query
     */
    record Entries(long revision, long count, List<KeyValue> entries) {}

    /** Reads all entries of one service. */
    Entries readService(String operation, String service) {
        return read(operation, List.of(new Query(service, 0))).get(0);
    }

    /** Runs the queries in one transaction, and returns one result per query. */
    List<Entries> read(String operation, List<Query> queries) {
        ObjectNode body = Json.newObject();
        ArrayNode operations = body.putArray("success");
        for (Query query : queries) {
            ObjectNode range = keys.rangeOf(query.service);
            if (query.baseRevision > 0) {
                range.put("min_mod_revision", Long.toString(query.baseRevision + 1));
            }
            operations.addObject().set("request_range", range);
        }
        JsonNode response = gateway.call(operation, "kv/txn", body);
        long revision = revision(operation, response);
        JsonNode responses = response.path("responses");
        if (responses.size() != queries.size()) {
            throw gateway.unreadable(operation, "the response is missing a range");
        }
        List<Entries> results = new ArrayList<>();
        for (JsonNode rangeResponse : responses) {
            JsonNode range = rangeResponse.path("response_range");
            List<KeyValue> entries = new ArrayList<>();
            range.path("kvs").forEach(entry -> entries.add(new KeyValue(entry)));
            results.add(new Entries(revision, readLong(range, "count"), entries));
        }
        return results;
    }

    /** Reads the keys of all services, without their values. */
    JsonNode readKeys(String operation) {
        JsonNode response =
                gateway.call(operation, "kv/range", keys.rangeOfAll().put("keys_only", true));
        revision(operation, response);
        return response.path("kvs");
    }

    /**
     * Returns the revision in the response header, or throws if the revision is missing. etcd omits empty fields.
     * Without this check, any JSON object from another server would look like an empty result.
     */
    private long revision(String operation, JsonNode response) {
        long revision = readLong(response.path("header"), "revision");
        if (revision < 1) {
            throw gateway.unreadable(operation, "the response has no revision");
        }
        return revision;
    }

    /** Reads a 64-bit number. The gateway encodes such numbers as strings, and omits the value 0. */
    static long readLong(JsonNode json, String field) {
        return json.path(field).asLong(0);
    }
}
