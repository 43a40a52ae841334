package io.rollcall.nacos;

import okhttp3.HttpUrl;
import okhttp3.Request;
import okhttp3.RequestBody;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** The versions of the Nacos client HTTP API. */
enum Api {
    /** The API of Nacos 3 and later. */
    V3("v3/client/ns/instance", "v3/auth/user/login", 21_003) {
        /**
         * Passes an empty cluster list to get the instances of all clusters. Without the {@code clusterName} parameter,
         * the V3 API lists only one cluster.
         */
        @Override
        HttpUrl.Builder list(NacosUrl url, String service) {
            return super.list(url, service).addQueryParameter("clusterName", ",");
        }

        @Override
        Request.Builder heartbeat(HttpUrl.Builder instance) {
            HttpUrl to = instance.addQueryParameter("heartBeat", "true").build();
            return new Request.Builder().url(to).post(NOTHING);
        }

        @Override
        HttpUrl.Builder services(NacosUrl url) {
            return url.group("v3/admin/ns/service/list");
        }

        @Override
        JsonNode instances(JsonNode list) {
            return data(list);
        }

        @Override
        JsonNode services(JsonNode list) {
            return data(list).path("pageItems");
        }

        private static JsonNode data(JsonNode answer) {
            return answer.path("code").asInt(-1) == 0 ? answer.path("data") : MissingNode.getInstance();
        }
    },

    /** The API of Nacos 1 and 2. Nacos 3 also supports this API, unless an operator has disabled it. */
    V1("v1/ns/instance", "v1/auth/users/login", 20_404) {
        @Override
        Request.Builder heartbeat(HttpUrl.Builder instance) {
            HttpUrl to = instance.addPathSegment("beat").build();
            return new Request.Builder().url(to).put(NOTHING);
        }

        @Override
        HttpUrl.Builder services(NacosUrl url) {
            return url.group("v1/ns/service/list");
        }

        @Override
        JsonNode instances(JsonNode list) {
            return list.path("hosts");
        }

        @Override
        JsonNode services(JsonNode list) {
            return list.path("doms");
        }
    };

    private static final RequestBody NOTHING = RequestBody.create(new byte[0]);

    private final String instance;
    private final String login;
    private final int unknown;

    Api(String instance, String login, int unknown) {
        this.instance = instance;
        this.login = login;
        this.unknown = unknown;
    }

    /** Returns the API version to try if the server does not support this version. */
    Api other() {
        return this == V3 ? V1 : V3;
    }

    /** Returns the URL for registering and deregistering instances of a service. */
    HttpUrl.Builder instance(NacosUrl url, String service) {
        return url.service(instance, service);
    }

    /** Returns the URL that lists the instances of a service in all clusters. */
    HttpUrl.Builder list(NacosUrl url, String service) {
        return url.service(instance + "/list", service);
    }

    /** Returns a heartbeat request for the instance with the given URL. */
    abstract Request.Builder heartbeat(HttpUrl.Builder instance);

    /** Returns the URL of the paginated list of the services in a group. */
    abstract HttpUrl.Builder services(NacosUrl url);

    /**
     * Extracts the array of services from a response. The result is not an array if the response has another format.
     */
    abstract JsonNode services(JsonNode list);

    /** Returns the login URL. */
    HttpUrl login(NacosUrl url) {
        return url.path(login).build();
    }

    /**
     * Extracts the array of instances from a response. The result is not an array if the response has another format.
     */
    abstract JsonNode instances(JsonNode list);

    /** Returns the response code that means that a heartbeat was sent for an unregistered instance. */
    int unknown() {
        return unknown;
    }
}
