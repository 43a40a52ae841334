package io.rollcall.spring.invariants;

import io.rollcall.Rollcall;

/**
 * A client in its plain and its balanced form.
 *
 * @param rollcall the Rollcall that balances the calls
 * @param interruptible whether an application cancels a call by interrupting its thread
 */
record Client(String name, Family family, Sender plain, Sender balanced, Rollcall rollcall, boolean interruptible) {

    /** Clients of one family share their code in Rollcall. */
    enum Family {
        OKHTTP,
        JAVA_HTTP_CLIENT,
        BUILT_IN_REST_CLIENT,
        /** A {@code @RollcallBalanced RestClient} over another library. */
        REST_CLIENT,
        /** A {@code @LoadBalanced} {@code RestClient} or {@code RestTemplate}. */
        LOAD_BALANCED,
        WEB_CLIENT,
        FEIGN,
        GATEWAY;

        boolean isBuiltIn() {
            return this == OKHTTP || replacesJdkClient();
        }

        /** Returns whether the plain form uses the JDK's client, and the balanced form uses OkHttp. */
        boolean replacesJdkClient() {
            return this == JAVA_HTTP_CLIENT || this == BUILT_IN_REST_CLIENT;
        }
    }

    /** Returns whether an application without Rollcall would balance this client with Spring Cloud LoadBalancer. */
    boolean isSpringCloudClient() {
        return family == Family.FEIGN || name.startsWith("@LoadBalanced");
    }

    @Override
    public String toString() {
        return name;
    }
}
