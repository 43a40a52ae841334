package io.rollcall.spring.internal.registration;

import io.rollcall.Rollcall;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.Capability;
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
 * Logs a warning if callers cannot find the port of a grpc-spring ({@code net.devh}) server. That library publishes its
 * port only through the old starters. This class is immutable.
 */
public class GrpcSpringPortCheck implements ApplicationListener<ApplicationStartedEvent> {
    private static final Logger LOG = LoggerFactory.getLogger(GrpcSpringPortCheck.class);
    private static final String PORT_PROPERTY = "grpc.server.port";
    private static final int DEFAULT_PORT = 9090;

    private final ApplicationContext context;

    public GrpcSpringPortCheck(ApplicationContext context) {
        this.context = context;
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
        int port = context.getEnvironment().getProperty(PORT_PROPERTY, Integer.class, DEFAULT_PORT);
        if (port < 0) {
            return; // The server is disabled, or runs only in this process.
        }
        ServiceInstance instance =
                context.getBean(RollcallRegistration.class).instance().orElse(null);
        if (instance == null) {
            logWarning("rollcall.instance.port");
        } else if (instance.port() != port && !instance.metadata().containsKey("gRPC_port")) {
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
