package io.rollcall.consul;

/**
 * Recognizes Consul errors by their message. Consul sends errors as plain text, and the status code depends on the
 * Consul version. This class contains all Consul messages that the backend matches literally. {@code ConsulErrorsTest}
 * tests the messages for a rejected token and an unknown check against a real agent.
 */
final class ConsulErrors {
    private ConsulErrors() {}

    /** Returns whether a response rejects the ACL token as unknown or unauthorized. */
    static boolean isTokenRejected(int status, String body) {
        return status == 401 || status == 403 || isAclDenial(body);
    }

    /** Returns whether {@code text} contains a denial of Consul itself, as opposed to one of a proxy. */
    static boolean isAclDenial(String text) {
        return text.contains("Permission denied") || text.contains("ACL not found");
    }

    /** Returns whether a response reports that the TTL check of an instance does not exist. */
    static boolean isUnknownCheck(String body) {
        return body.contains("does not have associated TTL") || body.contains("Unknown check");
    }

    /** Returns whether a response rejects the metadata of a registration. */
    static boolean isMetaRejected(int status, String body) {
        return status == 400 && body.contains("Meta: ");
    }

    /** Returns whether the body of a 429 response reports that {@code http_max_conns_per_client} is exceeded. */
    static boolean isConnectionLimit(String body) {
        return body.contains("too many concurrent connections");
    }
}
