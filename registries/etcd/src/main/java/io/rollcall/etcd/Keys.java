package io.rollcall.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.internal.json.Json;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/**
 * The key layout, {@code <prefix>/<service>/<id>}. The gateway transfers keys and values in Base64.
 *
 * @param prefix the key prefix, with a trailing slash
 */
record Keys(String prefix) {
    /** Returns the key of an instance. */
    String of(ServiceInstance instance) {
        return encodeBase64((prefix + instance.service() + "/" + instance.id()).getBytes(UTF_8));
    }

    /** Returns the key range that covers all instances of {@code service}. */
    ObjectNode rangeOf(String service) {
        return rangeOf(List.of(service));
    }

    /** Returns one key range that covers {@code services} and all services that sort between them. */
    ObjectNode rangeOf(Collection<String> services) {
        // Sort the names with their trailing slash, as in the keys. For example, "a-b/" sorts before "a/", but "a-b"
        // sorts after "a".
        List<String> prefixes =
                services.stream().map(name -> name + "/").sorted().toList();
        return range(prefix + prefixes.get(0), prefix + prefixes.get(prefixes.size() - 1));
    }

    /** Returns the key range that covers all services. */
    ObjectNode rangeOfAll() {
        return range(prefix, prefix);
    }

    /**
     * Returns the key range from {@code start} up to and including all keys with the prefix {@code lastPrefix}. etcd
     * expects an exclusive end key, which this method computes by incrementing the final byte of {@code lastPrefix}.
     */
    private static ObjectNode range(String start, String lastPrefix) {
        byte[] end = lastPrefix.getBytes(UTF_8);
        end[end.length - 1]++;
        return Json.newObject().put("key", encodeBase64(start.getBytes(UTF_8))).put("range_end", encodeBase64(end));
    }

    /** Returns the name of the service that a key belongs to. */
    String serviceOf(String key) {
        String relativeKey = stripPrefix(key);
        int slash = relativeKey.indexOf('/');
        return slash < 0 ? relativeKey : relativeKey.substring(0, slash);
    }

    /** Returns the instance id, which is the part of the key after the service name. */
    String idOf(String key) {
        String relativeKey = stripPrefix(key);
        return relativeKey.substring(relativeKey.indexOf('/') + 1);
    }

    private String stripPrefix(String key) {
        byte[] keyBytes = decodeBase64(key);
        int prefixLength = Math.min(keyBytes.length, prefix.length());
        return new String(Arrays.copyOfRange(keyBytes, prefixLength, keyBytes.length), UTF_8);
    }

    static String encodeBase64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }

    static byte[] decodeBase64(String text) {
        return Base64.getDecoder().decode(text);
    }
}
