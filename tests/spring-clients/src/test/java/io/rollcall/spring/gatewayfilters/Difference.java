package io.rollcall.spring.gatewayfilters;

/** A visit through Rollcall's balancer that breaks a rule. */
record Difference(String route, RequestKind kind, Situation situation, Rule rule, String details) {

    enum Rule {
        /** With healthy instances, the instance and the visitor see the same as with Spring's balancer. */
        SAME_IF_HEALTHY,
        /** Each forwarded request equals a request that the route also forwards with Spring's balancer. */
        INTACT_REQUEST,
        /** The response equals a response that the route also returns with Spring's balancer. */
        INTACT_RESPONSE,
        /** What always succeeds with Spring's balancer also succeeds with Rollcall. */
        NO_LOSS,
        /** Rollcall retries a GET. Without this rule, a balancer that never retries would pass. */
        RETRIED
    }
}
