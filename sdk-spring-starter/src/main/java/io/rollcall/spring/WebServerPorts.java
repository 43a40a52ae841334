package io.rollcall.spring;

import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.web.server.Ssl;
import org.springframework.boot.web.server.autoconfigure.ServerProperties;
import org.springframework.boot.web.server.context.WebServerApplicationContext;
import org.springframework.boot.web.server.context.WebServerInitializedEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.core.env.Environment;
import org.springframework.web.context.WebApplicationContext;

/**
 * The ports of the web servers that Boot starts: the application's own port, and the port of Actuator's child context.
 *
 * <p><b>Concurrency.</b> The ports are written by the thread that starts the context and read by any.
 */
class WebServerPorts implements ListeningPorts, ApplicationListener<WebServerInitializedEvent> {
    private static final String MANAGEMENT = "management";
    private static final String ACTUATOR = "/actuator";
    /** What stands before Actuator's path if it has no port of its own. */
    private static final List<String> PATHS =
            List.of("server.servlet.context-path", "spring.webflux.base-path", "spring.mvc.servlet.path");

    private final ApplicationContext context;
    private final boolean secure;
    private final @Nullable InetAddress address;
    private volatile int main;
    private volatile int management;

    WebServerPorts(ApplicationContext context, @Nullable ServerProperties server) {
        this.context = context;
        this.secure = server != null && Ssl.isEnabled(server.getSsl());
        this.address = server == null ? null : server.getAddress();
    }

    @Override
    public void onApplicationEvent(WebServerInitializedEvent event) {
        WebServerApplicationContext source = event.getApplicationContext();
        int port = Math.max(0, event.getWebServer().getPort());
        if (source == context) {
            main = port;
        } else if (source.getParent() == context && MANAGEMENT.equals(source.getServerNamespace())) {
            management = port;
        }
    }

    @Override
    public int main() {
        return isOthers() ? Math.max(0, context.getEnvironment().getProperty("server.port", Integer.class, 0)) : main;
    }

    @Override
    public boolean isOthers() {
        return main == 0 && context.containsBean(WebApplicationContext.SERVLET_CONTEXT_BEAN_NAME);
    }

    /** Not a loopback address: if others call this application, a proxy on its host takes their calls. */
    @Override
    public @Nullable String host() {
        return address == null
                        || address.isAnyLocalAddress()
                        || address.isLoopbackAddress()
                        || address.isLinkLocalAddress()
                ? null
                : address.getHostAddress();
    }

    /** By the names that Spring Boot Admin reads. */
    @Override
    public Map<String, String> actuator() {
        Environment environment = context.getEnvironment();
        Map<String, String> metadata = new LinkedHashMap<>();
        StringBuilder path = new StringBuilder();
        if (management == 0) {
            for (String property : PATHS) {
                path.append(environment.getProperty(property, ""));
            }
        } else {
            metadata.put("management.port", Integer.toString(management));
            Boolean tls = environment.getProperty("management.server.ssl.enabled", Boolean.class);
            if (tls != null) {
                metadata.put("management.scheme", tls ? "https" : "http");
            }
            path.append(environment.getProperty("management.server.base-path", ""));
        }
        path.append(environment.getProperty("management.endpoints.web.base-path", ACTUATOR));
        String actuator = path.toString().replaceAll("/+", "/"); // Some begin with a slash, and some end with one.
        if (!ACTUATOR.equals(actuator)) {
            metadata.put("management.context-path", actuator);
        }
        String health = environment.getProperty("management.endpoints.web.path-mapping.health");
        if (health != null) {
            metadata.put("health.path", health);
        }
        return metadata;
    }

    @Override
    public boolean secure() {
        return secure;
    }
}
