package io.rollcall.spring.internal.registration;

import io.rollcall.Rollcall;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.Capability;
import io.rollcall.spring.RegistrationListener;
import io.rollcall.spring.RollcallProperties;
import io.rollcall.spring.RollcallRegistration;
import io.rollcall.spring.internal.migration.MigrationReport;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;

/**
 * Registers the port of a grpc-spring ({@code net.devh}) server, which that library does only through the old starters.
 * Logs a warning if the port is random, or the application has no web server. This class is immutable.
 */
public class GrpcSpringPortCheck implements RegistrationListener, ApplicationListener<ApplicationStartedEvent> {
    private static final Logger LOG = LoggerFactory.getLogger(GrpcSpringPortCheck.class);
    private static final String PORT_PROPERTY = "grpc.server.port";
    private static final String PORT_KEY = "gRPC_port";
    private static final int DEFAULT_PORT = 9090;

    private final ApplicationContext context;

    public GrpcSpringPortCheck(ApplicationContext context) {
        this.context = context;
    }

    /** Skips an instance with a published port, because its gRPC port may have another number too. */
    @Override
    public ServiceInstance beforeStart(ServiceInstance instance) {
        ListeningPorts ports = context.getBeanProvider(ListeningPorts.class).getIfAvailable(() -> ListeningPorts.NONE);
        return port() > 0
                        && instance.port() == ports.mainPort()
                        && instance.metadata(PORT_KEY) == null
                        && isCheckNeeded()
                ? instance.toBuilder()
                        .metadata(PORT_KEY, Integer.toString(port()))
                        .build()
                : instance;
    }

    private int port() {
        return context.getEnvironment().getProperty(PORT_PROPERTY, Integer.class, DEFAULT_PORT);
    }

    /** Returns false, because a short-lived context could be closed before the check runs. */
    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    @Override
    public void onApplicationEvent(ApplicationStartedEvent event) {
        if (event.getApplicationContext() != context || !isCheckNeeded()) {
            return;
        }
        int port = port();
        if (port < 0) {
            return; // The server is disabled, or runs only in this process.
        }
        ServiceInstance instance =
                context.getBean(RollcallRegistration.class).instance().orElse(null);
        if (instance == null) {
            logWarning("rollcall.instance.port");
        } else if (instance.port() != port && !instance.metadata().containsKey(PORT_KEY)) {
            logWarning("rollcall.instance.metadata.gRPC_port");
        }
    }

    private boolean isCheckNeeded() {
        List<String> ignoredKeys =
                context.getBean(RollcallProperties.class).migration().ignore();
        return context.getBean(Rollcall.class).capabilities().contains(Capability.REGISTRATION)
                && !context.getBean(ApplicationInstance.class).isRegisteredByOldStarter()
                && !MigrationReport.isListed(PORT_PROPERTY, ignoredKeys);
    }

    private static void logWarning(String property) {
        LOG.warn(
                "Rollcall does not register the port of the grpc-spring server, so gRPC callers cannot find it."
                        + " Next: set {} to that port, or list {} in rollcall.migration.ignore.",
                property,
                PORT_PROPERTY);
    }
}
