package io.rollcall.spring.internal.registration;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Provides the ports that this application listens on. An integration can add ports by declaring a primary bean. */
public interface ListeningPorts {
    /** The implementation for an application without a web server. */
    ListeningPorts NONE = new ListeningPorts() {};

    /** Returns the port that clients call, or 0 if the application has no such port. */
    default int mainPort() {
        return 0;
    }

    /**
     * Returns whether the application is deployed as a WAR file in an external server. In that case, the port must come
     * from a property.
     */
    default boolean isExternalContainer() {
        return false;
    }

    /** Returns the address that the main port is bound to, or null if clients may use any address of this host. */
    default @Nullable String host() {
        return null;
    }

    /**
     * Returns instance metadata for additional ports. Also includes the Actuator path if it is not {@code /actuator}.
     */
    default Map<String, String> metadata() {
        return Map.of();
    }

    /** Returns whether the main port uses TLS. */
    default boolean secure() {
        return false;
    }
}
