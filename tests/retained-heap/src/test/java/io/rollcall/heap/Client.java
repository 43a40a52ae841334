package io.rollcall.heap;

/** The clients whose heap is measured. */
enum Client {
    WEBFLUX_GATEWAY,
    /** Uses Reactor Netty with the pool settings of docs/integrations/spring-clients.md. */
    WEB_CLIENT_WITH_POOL_SETTINGS,
    WEB_CLIENT,
    REST_CLIENT_OVER_REACTOR_NETTY,
    REST_CLIENT_OVER_JETTY,
    REST_CLIENT_OVER_JDK,
    REST_TEMPLATE_OVER_APACHE,
    FEIGN,
    MVC_GATEWAY,
    BUILT_IN_REST_CLIENT,
    OKHTTP,
    JAVA_HTTP_CLIENT,
    GRPC
}
