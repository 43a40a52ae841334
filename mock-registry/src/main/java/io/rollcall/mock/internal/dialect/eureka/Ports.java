package io.rollcall.mock.internal.dialect.eureka;

import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RejectedRequestException;
import io.rollcall.mock.internal.dialect.DialectJson;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The plain and secure ports of a Eureka instance. Each port can be disabled. Immutable. */
record Ports(Port plain, Port secure) {
    private static final int DEFAULT_PLAIN_PORT = 7001;
    private static final int DEFAULT_SECURE_PORT = 7002;
    private static final int HTTPS_PORT = 443;
    private static final Pattern SERIALIZED_FORM =
            Pattern.compile("(-?[0-9]{1,10})/(true|false) (-?[0-9]{1,10})/(true|false)");

    /** @param number the port number as the client sent it, which may be out of range */
    record Port(int number, boolean enabled) {
        private static Port read(JsonNode info, String field, int defaultPort) {
            JsonNode port = info.path(field);
            boolean enabled = field.equals("port");
            if (port.isMissingNode() || port.isNull()) {
                return new Port(defaultPort, enabled);
            }
            if (!port.isObject() || !Set.of("$", "@enabled").containsAll(port.propertyNames())) {
                throw RejectedRequestException.invalid(field, port, "an object with $ and @enabled");
            }
            return new Port(
                    port.has("$") ? DialectJson.integer(port, "$", 0) : defaultPort,
                    port.has("@enabled") ? port.path("@enabled").asBoolean(false) : enabled);
        }

        private void write(ObjectNode json) {
            json.put("$", number).put("@enabled", Boolean.toString(enabled));
        }

        @Override
        public String toString() {
            return number + "/" + enabled;
        }
    }

    /** @throws RejectedRequestException if a real Eureka server could not parse the ports */
    static Ports read(JsonNode info) {
        return new Ports(
                Port.read(info, "port", DEFAULT_PLAIN_PORT), Port.read(info, "securePort", DEFAULT_SECURE_PORT));
    }

    /**
     * @param text the result of {@link #serialize()}. If the string has another format, the ports are taken from
     *     {@code instance}.
     */
    static Ports parse(String text, RegisteredInstance instance) {
        Matcher matcher = SERIALIZED_FORM.matcher(text);
        if (matcher.matches()) {
            return new Ports(port(matcher, 1), port(matcher, 3));
        }
        return new Ports(
                new Port(instance.port(), !instance.secure()),
                new Port(instance.secure() ? instance.port() : HTTPS_PORT, instance.secure()));
    }

    private static Port port(Matcher matcher, int group) {
        return new Port(
                (int) Long.parseLong(matcher.group(group)),
                matcher.group(group + 1).equals("true"));
    }

    /** Spring Cloud calls the secure port if it is enabled, even if the plain port is enabled too. */
    boolean isSecure() {
        return secure.enabled;
    }

    /** Returns the port that clients call. */
    int activePort() {
        return (isSecure() ? secure : plain).number;
    }

    String serialize() {
        return plain + " " + secure;
    }

    void write(ObjectNode info) {
        plain.write(info.putObject("port"));
        secure.write(info.putObject("securePort"));
    }
}
