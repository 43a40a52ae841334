package io.rollcall.nacos;

import okhttp3.FormBody;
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

        /**
         * Sends the fields in the query, because the filter that forwards writes since Nacos 3.2.2 consumes a form
         * body. A field that would make the URL too long stays in the body, which older versions read.
         */
        @Override
        Request.Builder register(HttpUrl instanceUrl, FormBody fields) {
            HttpUrl url = instanceUrl;
            FormBody.Builder body = new FormBody.Builder();
            for (int i = 0; i < fields.size(); i++) {
                HttpUrl longerUrl = url.newBuilder()
                        .addQueryParameter(fields.name(i), fields.value(i))
                        .build();
                if (longerUrl.toString().length() <= MAX_URL_LENGTH) {
                    url = longerUrl;
                } else {
                    body.add(fields.name(i), fields.value(i));
                }
            }
            return new Request.Builder().url(url).post(body.build());
        }

        @Override
        Request.Builder heartbeat(HttpUrl.Builder instanceUrl) {
            HttpUrl url = instanceUrl.addQueryParameter("heartBeat", "true").build();
            return new Request.Builder().url(url).post(EMPTY_BODY);
        }

        /** Nacos reads {@code groupName} only for the permission, and matches {@code groupNameParam} as a substring. */
        @Override
        HttpUrl.Builder services(NacosUrl url) {
            return url.group("v3/admin/ns/service/list").addQueryParameter("groupNameParam", url.group());
        }

        @Override
        JsonNode instances(JsonNode list) {
            return data(list);
        }

        @Override
        JsonNode services(JsonNode list) {
            return data(list).path("pageItems");
        }

        private static JsonNode data(JsonNode response) {
            return response.path("code").asInt(-1) == 0 ? response.path("data") : MissingNode.getInstance();
        }
    },

    /** The API of Nacos 1 and 2. Nacos 3.0 and 3.1 also support this API, unless an operator has disabled it. */
    V1("v1/ns/instance", "v1/auth/users/login", 20_404) {
        @Override
        Request.Builder register(HttpUrl instanceUrl, FormBody fields) {
            return new Request.Builder().url(instanceUrl).post(fields);
        }

        @Override
        Request.Builder heartbeat(HttpUrl.Builder instanceUrl) {
            HttpUrl url = instanceUrl.addPathSegment("beat").build();
            return new Request.Builder().url(url).put(EMPTY_BODY);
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

    private static final RequestBody EMPTY_BODY = RequestBody.create(new byte[0]);
    /** Nacos allows 8 KB for the URL and the headers together, including the token and the headers of proxies. */
    private static final int MAX_URL_LENGTH = 7_000;

    private final String instancePath;
    private final String loginPath;
    private final int notFoundCode;

    Api(String instancePath, String loginPath, int notFoundCode) {
        this.instancePath = instancePath;
        this.loginPath = loginPath;
        this.notFoundCode = notFoundCode;
    }

    /** Returns the API version to try if the server does not support this version. */
    Api other() {
        return this == V3 ? V1 : V3;
    }

    /** Returns the URL for registering and deregistering instances of a service. */
    HttpUrl.Builder instanceUrl(NacosUrl url, String service) {
        return url.service(instancePath, service);
    }

    /** Returns the URL that lists the instances of a service in all clusters. */
    HttpUrl.Builder list(NacosUrl url, String service) {
        return url.service(instancePath + "/list", service);
    }

    /** Returns a request that registers the instance with the given URL and fields. */
    abstract Request.Builder register(HttpUrl instanceUrl, FormBody fields);

    /** Returns a heartbeat request for the instance with the given URL. */
    abstract Request.Builder heartbeat(HttpUrl.Builder instanceUrl);

    /** Returns the URL of the paginated list of the services in a group. */
    abstract HttpUrl.Builder services(NacosUrl url);

    /**
     * Extracts the array of services from a response. The result is not an array if the response has another format.
     */
    abstract JsonNode services(JsonNode list);

    /** Returns the login URL. */
    HttpUrl loginUrl(NacosUrl url) {
        return url.path(loginPath).build();
    }

    /**
     * Extracts the array of instances from a response. The result is not an array if the response has another format.
     */
    abstract JsonNode instances(JsonNode list);

    /** Returns the response code that means that a heartbeat was sent for an unregistered instance. */
    int notFoundCode() {
        return notFoundCode;
    }
}
