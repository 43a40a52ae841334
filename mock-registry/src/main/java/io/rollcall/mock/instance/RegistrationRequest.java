package io.rollcall.mock.instance;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A request to register an instance. Immutable; its values were checked when it was built.
 *
 * <pre>{@code
 * registry.register(RegistrationRequest.of("orders", "10.0.0.5", 8080).metadata("version", "1.4.0").build());
 * }</pre>
 *
 * @since 0.1
 */
public final class RegistrationRequest {
    private final RegisteredInstance instance;
    private final boolean timed;

    private RegistrationRequest(RegisteredInstance instance, boolean timed) {
        this.instance = instance;
        this.timed = timed;
    }

    /**
     * A builder for a request.
     *
     * @param serviceName the service's name
     * @param ip the instance's host name, IPv4 or IPv6 address
     * @param port the instance's port
     */
    public static Builder of(String serviceName, String ip, int port) {
        return new Builder(serviceName, ip, port);
    }

    /**
     * A request to register an existing instance again.
     *
     * @param instance the instance, with its id, generation and timestamp
     */
    public static RegistrationRequest again(RegisteredInstance instance) {
        return new RegistrationRequest(instance, true);
    }

    /** The requested instance. Its timestamp is valid only if {@link #timed()}. */
    public RegisteredInstance instance() {
        return instance;
    }

    /** Whether the request has a timestamp. Otherwise the registry's own time is used. */
    public boolean timed() {
        return timed;
    }

    /** Builds a {@link RegistrationRequest}. Not threadsafe. */
    public static final class Builder {
        private final String serviceName;
        private final String ip;
        private final int port;
        private final Map<String, String> metadata = new LinkedHashMap<>();
        private @Nullable String id;
        private boolean secure;
        private RegisteredStatus status = RegisteredStatus.UP;
        private long generation;
        private @Nullable Long timestamp;

        private Builder(String serviceName, String ip, int port) {
            this.serviceName = serviceName;
            this.ip = ip;
            this.port = port;
        }

        /**
         * The instance's identity. By default, the registry derives it from service, address and port
         * ({@code orders-10.0.0.5-8080}), so that the same address and port mean the same instance. Callers count an
         * address once, whatever the ids.
         */
        public Builder id(@Nullable String newId) {
            this.id = newId;
            return this;
        }

        /** Whether callers are to use TLS. Default: false. */
        public Builder secure(boolean tls) {
            this.secure = tls;
            return this;
        }

        /** The instance's status. Default: {@link RegisteredStatus#UP}. */
        public Builder status(RegisteredStatus newStatus) {
            this.status = newStatus;
            return this;
        }

        /** The generation, which rises with each start of the process; at least 0. Default: 0. */
        public Builder generation(long number) {
            this.generation = number;
            return this;
        }

        /**
         * When the instance registered, in milliseconds since the epoch. Default: null, the registry's current time.
         */
        public Builder timestamp(@Nullable Long epochMillis) {
            this.timestamp = epochMillis;
            return this;
        }

        /** Sets the version that routes match, such as {@code 2.0.0}. The same as {@code metadata("version", …)}. */
        public Builder version(String version) {
            return metadata("version", version);
        }

        /** Adds one metadata entry, or replaces the entry with that key. */
        public Builder metadata(String key, String value) {
            metadata.put(key, value);
            return this;
        }

        /**
         * The request.
         *
         * @throws RefusedException if a value violates its rule
         */
        public RegistrationRequest build() {
            Long time = timestamp;
            return new RegistrationRequest(
                    new RegisteredInstance(
                            serviceName,
                            Objects.requireNonNullElseGet(id, this::derivedId),
                            ip,
                            port,
                            secure,
                            status,
                            generation,
                            time != null ? time : 0,
                            metadata),
                    time != null);
        }

        private String derivedId() {
            return InstanceValidator.legalId(serviceName + "-" + ip + "-" + port);
        }
    }
}
